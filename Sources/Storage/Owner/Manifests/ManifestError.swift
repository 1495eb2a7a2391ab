import QuloudCore

package enum ManifestError: Error, Sendable, Equatable {
    /// More files than one snapshot can describe.
    case tooLarge
    case damaged
    case newerVersion

    /// Manifests are authenticated, so a version or a record that is unknown here is not damage.
    init(_ error: any Error) {
        if case WireError.newerVersion = error { self = .newerVersion } else { self = .damaged }
    }
}

extension ManifestError: ExplainedError {
    package var failure: Failure {
        guard self != .newerVersion else { return .needsNewerVersion("the snapshot") }
        guard self != .tooLarge else {
            return Failure(
                .failed, "there are too many files for one snapshot", hint: "split the backup into several sets")
        }
        return Failure(.failed, "the snapshot's file list is damaged", hint: "try an older snapshot")
    }
}
