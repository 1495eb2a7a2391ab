import QuloudCore
import QuloudRuntime
import QuloudServices

/// Carries out what commands and the web UI ask of the daemon, each as an entry of its `OperationTable`.
struct DaemonRunner: OperationRunner {
    let node: Node
    let reloader: Reloader
    let page = Latest<PageHost?>(nil)
    var origin = RunningOperation.Origin.command

    /// How long an operation waits for a component that is starting. After that, it goes ahead without it.
    private static let startPatience: Duration = .seconds(20)

    func perform<Wanted: Operation>(_ operation: Wanted, emit: @escaping Emit) async throws -> Wanted.Report {
        let entry = RunningOperation(Wanted.name, of: operation.subject, from: origin, canPause: operation.canPause)
        if operation is ReloadRequest || operation is OperationsRequest || operation is ControlOperationRequest {
            return try await services.perform(operation, emit: emit)
        }
        return try await node.operations.run(entry, isListed: Wanted.isListed) {
            try await node.states.awaitChanges(patience: Self.startPatience)
            if Wanted.fabricNeed == .always { try requireNetwork() }
            return try await services.perform(operation) { event in
                emit(OutageNotes.adapt(event, to: Wanted.self) { node.network.isLinked })
            }
        }
    }

    private func requireNetwork() throws(Failure) {
        if case .waiting(let reason) = node.states[.connection] {
            throw Failure(
                .fabricUnreachable, "the node is waiting for its broker: \(reason)",
                hint: "start the broker or check [fabric] broker; the node continues once the broker responds")
        }
        if !node.network.knowsPeers { try node.states.isRunning(.connection) }
    }

    private var services: NodeServices {
        var services = node.services
        services.reload = reloader.reload
        services.openPage = page.value?.invite()
        services.machineStatus = { [machineStatus = services.machineStatus] in
            var status = await machineStatus()
            status.configurationChange = reloader.pendingChange
            status.needsRestart = reloader.needsRestart.isEmpty ? nil : reloader.needsRestart
            return status
        }
        return services
    }
}
