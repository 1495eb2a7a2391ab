import QuloudCore
import QuloudOwner

/// `quloud recover --without`: a recovery stops waiting for sources, so that backups can go on.
package struct GiveUpSourcesRequest: Operation {
    package static let name = "give-up-sources"
    package static let fabricNeed = FabricNeed.never

    /// Names, or the beginnings of ids. "network" stands for all members.
    package var sources: [String]

    package init(_ sources: [String]) { self.sources = sources }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> GiveUpSourcesReport {
        let owner = try node.owner()
        let record = try await owner.context.catalog.recovery()
        let known = record?.entries.map(\.source) ?? []
        // A store may have been renamed since.
        let stores = owner.context.stores.all.map { RecoverySource($0.store) }
        var meant: Set<NodeID> = []
        for name in sources {
            let ids = Set((known + stores).filter { $0.isCalled(name) }.map(\.id)).intersection(known.map(\.id))
            guard !ids.isEmpty else { throw Self.unknown(name, awaited: record?.awaited ?? []) }
            meant.formUnion(ids)
        }
        let givenUp = try await owner.giveUpSources { [meant] in meant.contains($0.id) }
        return GiveUpSourcesReport(givenUp: givenUp.map(\.name), awaited: try await owner.awaitedSources())
    }

    private static func unknown(_ name: String, awaited: [RecoverySource]) -> Failure {
        Failure(
            .notFound, "no recovery is waiting for a source named \(name); nothing was changed",
            hint: awaited.isEmpty
                ? "run `quloud status` to see what is left to do"
                : "the recovery is waiting for \(Wording.enumeration(awaited.map(\.title)))")
    }
}

package struct GiveUpSourcesReport: Codable, Sendable, Equatable {
    /// The names of the sources that were awaited until now.
    package var givenUp: [String]
    /// The sources that are still awaited; nil if there are none.
    package var awaited: [AwaitedSource]?
}
