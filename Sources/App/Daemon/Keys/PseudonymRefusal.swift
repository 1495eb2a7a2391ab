import QuloudConfiguration
import QuloudCore

/// An owner is a pseudonym for life, or never: holders know it by a key that comes from its phrase.
package enum PseudonymRefusal: ExplainedError, CaseIterable {
    /// A pseudonym would get a name.
    case naming
    /// An owner that others may know would pass for a pseudonym.
    case hiding
    /// The settings of a pseudonym's node were changed.
    case exposing

    package var failure: Failure {
        switch self {
        case .naming:
            Failure(
                .usage, "this recovery phrase belongs to a pseudonymous owner, which this would tie to a name",
                hint: "recover it into a new --data-dir with `quloud join LINK --recover`, or from an own store; to be "
                    + "a member too, create a second node with a phrase of its own")
        case .hiding:
            Failure(
                .usage, "this recovery phrase belongs to an owner that is not pseudonymous: others may know its keys",
                hint: "recover it without --pseudonymous or [strangers] pseudonymous; a pseudonym needs a new phrase, "
                    + "which `quloud join LINK --pseudonymous` makes")
        case .exposing:
            Failure(
                .usage,
                "this node has the keys of a pseudonymous owner, but is set to be a member or to store for others",
                hint: "undo that change, and run `quloud config set strangers.pseudonymous true`; use a second node "
                    + "for the other roles")
        }
    }

    /// Whether an owner may be recovered on a node with this configuration: pure.
    /// - Parameters:
    ///   - isPseudonym: nil while that is unknown.
    ///   - isRescue: a holder is asked directly, and so learns this machine's address.
    static func check(isPseudonym: Bool?, recoveredWith configuration: Configuration, isRescue: Bool) throws(Self) {
        if isPseudonym == true, configuration.isRecognisable || isRescue { throw .naming }
        if isPseudonym == false, configuration.strangers.isPseudonymous { throw .hiding }
    }
}
