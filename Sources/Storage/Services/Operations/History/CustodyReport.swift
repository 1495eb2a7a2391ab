import QuloudCore
import QuloudOwner

package struct CustodyReport: Codable, Sendable, Equatable {
    package struct Chain: Codable, Sendable, Equatable {
        package var name: String
        /// The position of the first given hash in the sequence, starting at 1.
        package var first: Int
        package var count: Int
        package var of: Int
    }

    package var entries: UInt64
    package var root: String
    /// The signed checkpoint, in the C2SP tlog-checkpoint format.
    package var checkpoint: String
    /// Descriptions of damaged or modified places.
    package var damage: [String]
    package var chain: Chain?

    init(_ result: VerifyCustody.Result) {
        entries = result.book.log.size
        root = result.book.log.rootName
        checkpoint = String(decoding: result.book.checkpoint, as: UTF8.self)
        damage = result.places.map(\.description)
    }
}
