import QuloudCore
import Synchronization

/// Makes the streams and consumers that are missing: at the start, and whenever the broker turns out to have forgotten.
final class Provisioning: Sendable {
    private typealias Repair = Promise<FabricError?>

    private struct State {
        var round = 0
        var running: Repair?
        /// Consumers that exist as far as we know, and how often the connection had been made anew when they were seen:
        /// afterwards it may be another broker, or one that was started again.
        var known: [String: Int] = [:]
        var told: Set<String> = []
        var raising: Task<Void, Never>?
    }

    /// Each try comes two seconds later than the one before: a quarter of an hour in all.
    private static let raisesMax = 30

    private let connection: NATSConnection
    private let configured: FabricSettings
    private var settings: FabricSettings { configured.adapted(to: connection) }
    private var jetStream: JetStream { JetStream(connection, timeout: settings.requestTimeout) }
    private let log: FabricLog
    private let state = Mutex(State())
    /// Consumers are made one after the other: the client library may swallow one of two refusals at the same moment.
    private let turn = AsyncLock()
    /// Until then a cluster may still find its servers, and streams are not made with fewer copies: members that may not
    /// change a stream could never give it more.
    private var clusterIsComplete: ContinuousClock.Instant { (connection.state.reconnectedAt ?? began) + .seconds(30) }
    private let began = ContinuousClock.now

    init(_ connection: NATSConnection, _ settings: FabricSettings, log: @escaping FabricLog) {
        self.connection = connection
        configured = settings
        self.log = log
    }

    deinit { state.withLock { $0.raising?.cancel() } }

    /// Goes up with every repair: read it before an operation, and hand it to `repair` when that failed.
    var round: Int { state.withLock { $0.round } }

    /// Sees to all streams, once for all who noticed the same loss.
    func repair(after seen: Int) async throws(FabricError) {
        let repair = state.withLock { state -> Repair? in
            guard state.round == seen else { return nil }
            if let running = state.running { return running }
            let repair = Repair()
            state.running = repair
            // It goes on for the others if this caller is cancelled, and ends with the connection.
            Task { repair.fulfil(.success(await self.run())) }
            return repair
        }
        guard let repair else { return }
        let failure: FabricError?
        do { failure = try await repair.value() } catch { throw .cancelled }
        if let failure { throw failure }
    }

    private func run() async -> FabricError? {
        var failure: FabricError?
        do throws(FabricError) {
            for stream in FabricStreams.wanted(settings) { try await ensure(stream) }
        } catch {
            failure = error
        }
        state.withLock { state in
            state.running = nil
            guard failure == nil else { return }
            state.round += 1
            state.known = [:]
        }
        return failure
    }

    private func ensure(_ stream: StreamConfig) async throws(FabricError) {
        let found: StreamConfig
        do throws(NATSError) {
            found = try await raised(try await made(stream), to: stream)
        } catch {
            // Somebody else looks after the streams, and using them will show whether they are there.
            if error.isDenied {
                // After a change of hosts, the broker host is about to create them.
                guard connection.state.server?.isInManagedCluster != true else { return }
                return tell(stream.name, "this login may not inspect or create stream \(stream.name); continuing")
            }
            if error.isStorageFull { return try await makeUnreserved(stream, because: error) }
            throw FabricError(error)
        }
        try check(found, against: stream)
    }

    /// As many copies as are wanted, or one where the broker has too few servers for that.
    private func made(_ stream: StreamConfig) async throws(NATSError) -> StreamInfo {
        do throws(NATSError) {
            return try await jetStream.ensureStream(stream)
        } catch {
            guard stream.replicas > 1, error.saysTooFewServers else { throw error }
            if error.saysServersAreAway, .now < clusterIsComplete, (try? await Task.sleep(for: .seconds(1))) != nil {
                return try await made(stream)
            }
            var single = stream
            single.replicas = 1
            if settings.replicas != nil {
                tell(
                    stream.name,
                    "created stream \(stream.name) with one replica: the broker has too few servers for "
                        + "\(stream.replicas)"
                )
            }
            return try await jetStream.ensureStream(single)
        }
    }

    /// A stream of a cluster with fewer copies than wanted stops with the first server that does.
    private func raised(_ found: StreamInfo, to wanted: StreamConfig) async throws(NATSError) -> StreamConfig {
        guard found.cluster?.name != nil, found.config.replicas < wanted.replicas else { return found.config }
        var more = found.config
        more.replicas = wanted.replicas
        do throws(NATSError) {
            return try await jetStream.updateStream(more).config
        } catch {
            guard error.isDenied || error.saysTooFewServers else { throw error }
            if error.isDenied {
                tell(
                    wanted.name,
                    "stream \(wanted.name) has a replica count of \(found.config.replicas), and this login may not "
                        + "raise it to \(wanted.replicas)"
                )
            } else {
                raiseLater()
            }
            return found.config
        }
    }

    /// Servers that start together find each other only after a while, and the streams may have been made by then.
    private func raiseLater() {
        state.withLock { state in
            guard state.raising == nil else { return }
            state.raising = Task { [weak self] in
                for attempt in 1...Self.raisesMax {
                    guard (try? await Task.sleep(for: .seconds(2 * attempt))) != nil, let self else { return }
                    if await self.hasRaised() { return }
                }
            }
        }
    }

    /// Whether every stream has the copies that are wanted, or never will by these credentials.
    private func hasRaised() async -> Bool {
        for stream in FabricStreams.wanted(settings) {
            do throws(NATSError) {
                let found = try await jetStream.streamInfo(stream.name)
                guard found.config.replicas < stream.replicas else { continue }
                var more = found.config
                more.replicas = stream.replicas
                _ = try await jetStream.updateStream(more)
            } catch {
                return error.isDenied
            }
        }
        return true
    }

    /// A limit in bytes is reserved when a stream is made; a small broker gets a stream without one.
    private func makeUnreserved(_ stream: StreamConfig, because error: NATSError) async throws(FabricError) {
        var smaller = stream
        smaller.maxBytes = -1
        do throws(NATSError) {
            _ = try await made(smaller)
            tell(
                stream.name,
                "created stream \(stream.name) without a size limit: the broker cannot reserve \(stream.maxBytes) bytes"
            )
        } catch {
            throw FabricError(
                .unsuitable, "the broker has no space for stream \(stream.name); raise its JetStream limits (\(error))")
        }
    }

    private func check(_ found: StreamConfig, against wanted: StreamConfig) throws(FabricError) {
        // Fewer copies were spoken of, where there could be more; room and place are for whoever runs the broker to say.
        let differences = wanted.differences(from: found).filter {
            !["num_replicas", "storage", "max_bytes"].contains($0)
        }
        guard !differences.isEmpty else { return }
        let list = differences.joined(separator: ", ")
        guard FabricStreams.essential(wanted.name).isDisjoint(with: differences) else {
            throw FabricError(
                .unsuitable, "stream \(wanted.name) on the broker has incompatible settings: \(list)")
        }
        tell(wanted.name, "using the existing stream \(wanted.name), although these settings differ: \(list)")
    }

    /// Makes a consumer unless it is known to exist.
    func ensure(_ consumer: FabricConsumer) async throws(NATSError) {
        guard !isKnown(consumer) else { return }
        do { try await turn.lock() } catch { throw NATSError(.cancelled, "create consumer", consumer.text) }
        defer { turn.unlock() }
        guard !isKnown(consumer) else { return }
        let reconnects = jetStream.connection.state.reconnects
        do throws(NATSError) {
            let found = try await jetStream.createConsumer(consumer.stream, consumer.config)
            try await mend(consumer, found)
        } catch {
            if error.isDenied {
                tell(consumer.stream, "this login may not create consumers on stream \(consumer.stream); continuing")
            } else {
                guard case .api = error.kind, !error.saysForgotten, !error.isStorageFull else { throw error }
                // One with other settings is there: it serves as well.
                try await requireExisting(consumer, refusedWith: error)
                tell(consumer.text, "using the existing consumer \(consumer.text), although its settings differ")
            }
        }
        state.withLock { $0.known[consumer.text] = reconnects }
    }

    /// If the consumer is missing, what matters is why it could not be created.
    private func requireExisting(_ consumer: FabricConsumer, refusedWith refusal: NATSError) async throws(NATSError) {
        do throws(NATSError) {
            _ = try await jetStream.consumerInfo(consumer.stream, consumer.name)
        } catch {
            guard error.apiErrorCode == JetStreamErrorCode.consumerNotFound else { throw error }
            let kind: NATSError.Kind =
                switch refusal.apiErrorCode ?? 0 {
                case JetStreamErrorCode.pendingAckLimit: .tooFewPendingAcks(needed: FabricConsumers.pendingAcksMax)
                case JetStreamErrorCode.consumerLimit: .tooManyConsumers
                default: .consumerRefused
                }
            throw NATSError(kind, refusal.operation, refusal.subject, detail: refusal.detail)
        }
    }

    /// A broker whose files were damaged may believe that more was delivered than its stream has. It says nothing, and
    /// delivers nothing until the stream has got that far: such a consumer is made anew.
    private func mend(_ consumer: FabricConsumer, _ found: ConsumerInfo) async throws(NATSError) {
        guard found.delivered.sequence > 0, let stream = try? await jetStream.streamInfo(consumer.stream),
            found.delivered.sequence > stream.state.lastSequence
        else { return }
        try await jetStream.deleteConsumer(consumer.stream, consumer.name)
        _ = try await jetStream.createConsumer(consumer.stream, consumer.config)
        log(
            Note(
                .brokerDiffers, subject: consumer.text,
                "recreated consumer \(consumer.text), which was ahead of its stream on the broker"))
    }

    func isKnown(_ consumer: FabricConsumer) -> Bool {
        let reconnects = jetStream.connection.state.reconnects
        return state.withLock { $0.known[consumer.text] == reconnects }
    }

    func forget(_ consumer: FabricConsumer) {
        state.withLock { $0.known[consumer.text] = nil }
    }

    /// Once for each subject and text.
    private func tell(_ subject: String, _ text: String) {
        guard state.withLock({ $0.told.insert(subject + text).inserted }) else { return }
        log(Note(.brokerDiffers, subject: subject, text))
    }
}
