import QuloudCore
import QuloudLinks
import QuloudSystem
import QuloudTestKit
import Synchronization

extension Simulation {
    /// Whether the nodes of this seed have direct links, in both kinds of world.
    package static func hasLinks(_ seed: UInt64) -> Bool { LinkWorld.exists(for: seed) }
}
