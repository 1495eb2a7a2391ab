import QuloudCrypto

/// Why a foreign message was dropped. Drops are counted by these names.
package enum MessageError: String, Error, Sendable, CaseIterable {
    case malformed
    case oversized
    case newerVersion = "newer version"
    case badSignature = "bad signature"
    case expired
    case replayed
    case misdirected
    case foreign
    /// Others of the same member wait already.
    case tooMany = "too many"

    /// Any error of parsing, as the reason to count.
    package init(_ error: any Error) {
        switch error {
        case let reason as MessageError: self = reason
        case NoteError.badSignature, NoteError.unsigned: self = .badSignature
        case WireError.newerVersion: self = .newerVersion
        case WireError.outOfRange: self = .oversized
        default: self = .malformed
        }
    }
}
