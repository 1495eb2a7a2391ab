import QuloudCore
import QuloudOwner

/// How old the proofs of all copies are, node by node: so many were last proved today, yesterday and so on; the last number counts all that
/// are older. Looks at every replica, which takes seconds where there are millions, and leaves the catalog to others most of the time.
package struct ProofAgesRequest: Operation {
    package static let name = "proof-ages"
    package static let fabricNeed = FabricNeed.never
    package static let isListed = false
    package static let days = 31
    private static let day: Duration = .seconds(86_400)
    /// How many times as long as it takes to count a day the catalog is left to others.
    private static let rest = 4

    package init() {}

    /// By the ids of nodes.
    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [String: [Int]] {
        guard let context = (try? node.owner())?.context else { return [:] }
        let now = context.time.now
        var ages: [String: [Int]] = [:]
        for known in try await context.catalog.summary().byNode where known.replicas.counting > 0 {
            var counts: [Int] = []
            for age in 0..<Self.days {
                let newest = age == 0 ? Timestamp(milliseconds: .max) : now.advanced(by: Self.day * -age)
                let oldest =
                    age == Self.days - 1 ? Timestamp(milliseconds: .min) : now.advanced(by: Self.day * -(age + 1))
                let began = context.time.uptime
                counts.append(try await context.catalog.proofs(on: known.node.id, after: oldest, upTo: newest))
                // Somebody who looks at files makes hundreds of calls, and each would wait for one of these.
                try await context.time.sleep(for: (context.time.uptime - began) * Self.rest)
            }
            ages[known.node.id.description] = counts
        }
        return ages
    }
}
