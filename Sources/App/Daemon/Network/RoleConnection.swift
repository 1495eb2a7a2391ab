import QuloudCore
import QuloudFiles
import QuloudRuntime

/// One role's connection to the broker. It is made once the role wants it, and outlives the role's restarts.
final class RoleConnection<Side: Sendable>: Sendable {
    typealias Connect = @Sendable () async throws(FabricError) -> ConnectedFabric<Side>

    let slot = ConnectionSlot<Side>()
    let isWanted = Latest(false)
    private let current = Latest<ConnectedFabric<Side>?>(nil)
    private let control: Latest<BrokerControl?>

    /// - Parameter control: gets that of the first role that connects.
    init(control: Latest<BrokerControl?>) { self.control = control }

    /// For a role that starts. While the broker works, it waits for the connection.
    func want() async {
        guard !isWanted.value else { return }
        isWanted.set(true)
        _ = try? await SystemTime().limit(.seconds(5)) { try await self.current.wait { $0 != nil } }
    }

    func connectIfWanted(_ connect: Connect) async throws(FabricError) {
        guard isWanted.value, current.value == nil else { return }
        do {
            let fabric = try await connect()
            slot.set(.success(fabric.side))
            current.set(fabric)
            if control.value == nil { control.set(fabric.control) }
        } catch {
            slot.set(.failure(error))
            throw error
        }
    }

    /// Returns once it is wanted and connected, or cancelled.
    func keepTrying(_ connect: Connect) async {
        guard (try? await isWanted.wait(until: \.self)) != nil else { return }
        var backoff = Backoff(.seconds(1), upTo: .seconds(15))
        while (try? await connectIfWanted(connect)) == nil, (try? await Task.sleep(for: backoff.next())) != nil {}
    }

    func close(because reason: FabricError) async {
        let fabric = current.value
        slot.set(.failure(reason))
        current.set(nil)
        await fabric?.close()
    }
}
