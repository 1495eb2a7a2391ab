import QuloudCore
import QuloudOwner
import QuloudSystem

package struct CardReport: Codable, Sendable, Equatable {
    package struct Holder: Codable, Sendable, Equatable {
        package var node: String
        package var name: String
        package var proved: Int
        package var lost: [String]
        /// Copies for which the audit got no result.
        package var open: Int
        /// Present if the holder could not be asked: the broker is unreachable, and there is no direct link.
        package var isUnasked: Bool?
    }
    /// When the audit token was created.
    package var issuedAt: Int64
    package var chunks: Int
    package var holders: [Holder]

    package var loss: Failure? {
        holders.contains { !$0.lost.isEmpty }
            ? Failure(.loss, [])
            : holders.contains { $0.open > 0 } ? Failure(.partly, []) : nil
    }
}
