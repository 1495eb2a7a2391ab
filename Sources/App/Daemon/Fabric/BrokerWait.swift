import QuloudCore
import QuloudFiles
import QuloudPresentation
import QuloudServices
import QuloudSystem

/// Waits at the start until the broker can be used, and says so: a node that comes up before its broker, as after a power cut,
/// needs nobody to start it again.
struct BrokerWait: Sendable {
    let stage: DaemonStage
    let logger: Logger
    /// Whether to end at once instead.
    let isRequired: Bool

    private static let pauseMax: Duration = .seconds(15)
    private static let remindEvery: Duration = .seconds(600)

    /// Returns nil once the broker answers and its streams are there.
    /// - Parameter mayGoOn: the node can work over links, so this returns why the broker is away instead of waiting.
    /// - Throws: what waiting does not mend, such as a login that is refused.
    func run(_ provider: NATSProvider, mayGoOn: Bool) async throws -> FabricError? {
        // The node's own broker has been started and asked already.
        guard !provider.isOwn else { return nil }
        let time = SystemTime()
        let start = time.uptime
        var (pause, toldAt) = (Duration.seconds(1), Duration?.none)
        while let error = try await attempt(provider, mayGoOn: mayGoOn && toldAt == nil) {
            let what = error.description
            if mayGoOn, error.isOfBroker, toldAt == nil {
                logger.tell(
                    .brokerAwaited, "waiting for the broker; direct links work meanwhile", [.reason: .string(what)])
                return error
            }
            stage.waits(for: what)
            if toldAt.map({ time.uptime - $0 >= Self.remindEvery }) ?? true {
                toldAt = time.uptime
                logger.tell(.brokerAwaited, "waiting for the broker", [.reason: .string(what)])
            }
            try await Task.sleep(for: pause)
            pause = min(pause * 2, Self.pauseMax)
        }
        guard toldAt != nil else { return nil }
        await stage.opens()
        let waited = time.uptime - start
        logger.tell(
            .brokerAnswered, "connected to the broker after waiting \(HumanText.duration(waited))",
            [.seconds: .number(waited.inSeconds)])
        return nil
    }

    /// The same for a host of a cluster, which never waits for long: the others may need it to form the cluster.
    func runAsHost(_ provider: NATSProvider) async throws -> FabricError? {
        guard let error = try await provider.awaitCluster(for: .seconds(12)) else { return nil }
        guard !isRequired else { throw error }
        logger.tell(.brokerAwaited, "waiting for the other hosts of the broker", [.reason: .string(error.description)])
        return error
    }

    /// Starts again when somebody else's broker had answered, and went away before all roles were connected.
    func persisting<Value>(_ configuration: Configuration, _ start: () async throws -> Value) async throws -> Value {
        let coHosts = try? DataDirectory(path: configuration.node.dataDirectory).cluster.list().active
        let waits = !isRequired && (configuration.fabric.broker != .embedded || coHosts?.isEmpty == false)
        while true {
            do {
                return try await start()
            } catch let error as FabricError where waits && error.isOfBroker {
                logger.tell(.brokerAwaited, "waiting for the broker", [.reason: .string(error.description)])
                try await Task.sleep(for: .seconds(2))
            }
        }
    }

    /// `nil` when it can be used, else why not yet.
    private func attempt(_ provider: NATSProvider, mayGoOn: Bool) async throws -> FabricError? {
        do throws(FabricError) {
            try await provider.prepare()
            return nil
        } catch {
            guard !isRequired else { throw error }
            // `Membership` goes to the door once the node runs, so the links need not wait for that.
            if mayGoOn, error.isOfBroker { return error }
            let readmission = await provider.returns(after: error)
            guard error.isOfBroker || error.kind == .denied && readmission != .refused else { throw error }
            return error
        }
    }
}
