import QuloudCore
import QuloudOwner

/// A node's part in an open network.
package struct StrangerStatus: Codable, Sendable, Equatable {
    package struct Door: Codable, Sendable, Equatable {
        /// New strangers may join.
        package var isOpen: Bool
        package var count: Int
        package var countMax: Int
        /// What strangers join with. Only `quloud strangers` has it.
        package var link: String?
        /// Why the link's address may not work from the internet.
        package var warning: String?
        /// Only `quloud strangers` lists them.
        package var strangers: [Stranger]?
    }

    package struct Stranger: Codable, Sendable, Equatable {
        package var node: String
        /// The id under which it stores data for others; nil if it has never offered space.
        package var holder: String?
        package var joinedAt: Int64
        package var seenAt: Int64
    }

    package struct Offer: Codable, Sendable, Equatable {
        package var capacityBytes: Int64
        package var eachBytes: Int64
        package var folder: String
        /// nil unless the store is running.
        package var storedBytes: Int64?
        /// What the capacity and the disk allow, after setting aside all that friends may still store.
        package var freeBytes: Int64?
        /// Chunks that are damaged or missing; nil unless the store is running.
        package var damagedChunks: Int?
        /// When the strangers' data will be deleted, because the offer was withdrawn.
        package var endsAt: Int64?
        /// Why the store cannot be used.
        package var problem: String?

        package init(capacityBytes: Int64, eachBytes: Int64, folder: String) {
            self.capacityBytes = capacityBytes
            self.eachBytes = eachBytes
            self.folder = folder
        }
    }

    package struct Copies: Codable, Sendable, Equatable {
        package var withFriends = 0
        package var withStrangers = 0
        /// The strangers that have copies. They may all be one person.
        package var holders = 0
        /// The backups that could not be recovered without them.
        package var dependent: [String] = []
    }

    /// This node has joined with a link, and is a stranger to all others.
    package var isStranger = false
    package var isPseudonymous = false
    /// nil unless this is the running host of an open network.
    package var door: Door?
    /// nil if strangers get no space here.
    package var offer: Offer?
    /// nil unless this node stores with strangers.
    package var copies: Copies?

    /// Stands for all of them where a holder is named.
    static let all = "strangers"

    package init() {}

    static func name(of node: NodeID) -> String { Strangers.namePrefix + node.short }
}
