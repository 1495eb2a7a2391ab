import QuloudCore

/// Lets a holder that is stopping finish its messages to the broker, but not wait for a broker that is silent.
struct StopGrace: Sendable {
    private static let length: Duration = .seconds(1)

    private let stopping = Promise<Void>()
    private let time: any TimeSource

    init(_ time: any TimeSource) { self.time = time }

    func begin() { stopping.fulfil(.success(())) }

    /// Runs `work`, and cancels it once it has had a second during which the holder was stopping.
    func limit(_ work: @Sendable @escaping () async throws -> Void) async throws {
        let working = Task { try await work() }
        let timer = Task { [stopping, time] in
            guard (try? await stopping.value()) != nil, (try? await time.sleep(for: Self.length)) != nil else { return }
            working.cancel()
        }
        defer { timer.cancel() }
        try await working.value
    }
}
