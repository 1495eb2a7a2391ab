import QuloudCore
import QuloudJobs
import QuloudOwner
import QuloudRooms
import QuloudServices

/// What a daemon does for peers' jobs, rooms and tables. A holder passes their requests on to the extensions. Without
/// one, this role listens itself, from the moment that peers have a reason to ask.
struct AnsweringRole: Sendable {
    private let jobs: JobExtension
    private let rooms: RoomExtension
    private let owner: OwnerService?
    private let node: NodeID
    /// nil if a holder listens.
    private let network: NodeNetwork?

    init(_ extensions: ExtensionList, for owner: OwnerService?, as node: NodeID, network: NodeNetwork, hasHolder: Bool)
        throws(Failure)
    {
        (jobs, rooms) = (try extensions.required(JobExtension.self), try extensions.required(RoomExtension.self))
        (self.owner, self.node, self.network) = (owner, node, hasHolder ? nil : network)
    }

    /// Runs until cancelled.
    func run(with services: NodeServices) async {
        rooms.serve(with: services)
        defer { rooms.serve(with: nil) }
        await withDiscardingTaskGroup { group in
            if let owner {
                group.addTask { await jobs.work(for: owner) }
                group.addTask { try? await listen(for: owner) }
            }
            try? await Promise<Void>().value()
        }
    }

    private func listen(for owner: OwnerService) async throws {
        guard let network, let provider = network.provider else { return }
        if !jobs.isWorker { try await rooms.waitUntilNeeded(by: owner) }
        var side: NodeNetwork.HolderSide?
        // The owner role reports a broker that is away.
        while !Task.isCancelled {
            if side == nil { side = try? await network.holder(at: provider, time: owner.context.time) }
            try? await side?.fabric.serve(as: node) { try? await $0.kind == .job ? jobs.answer($0) : rooms.answer($0) }
            try? await Task.sleep(for: .seconds(1))
        }
        await side?.connection.close()
    }
}
