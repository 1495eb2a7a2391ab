import QuloudCrypto

/// The clocks. Durations are taken from `uptime`, never from the difference of two wall-clock readings.
package protocol TimeSource: Sendable {
    /// The wall clock, which may jump.
    var now: Timestamp { get }
    /// A clock that only goes forward.
    var uptime: Duration { get }
    /// Returns after `duration`, or throws `CancellationError` at once when the task is cancelled.
    func sleep(for duration: Duration) async throws
}

extension TimeSource {
    /// What `work` returns; nil if it takes longer than `patience`, and is cancelled.
    @discardableResult
    package func limit<Value: Sendable>(
        _ patience: Duration, _ work: @escaping @Sendable () async throws -> Value
    ) async throws -> Value? {
        try await withThrowingTaskGroup(of: Value?.self) { group in
            group.addTask { try await work() }
            group.addTask {
                try await sleep(for: patience)
                return nil
            }
            defer { group.cancelAll() }
            return try await group.next() ?? nil
        }
    }
}

/// Randomness that no one can predict. Seeded twins exist for tests only.
package protocol Entropy: Sendable {
    func bytes(_ count: Int) -> [UInt8]
}

extension Entropy {
    package func bytes32() -> Bytes32 { Bytes32(bytes(32)) ?? Bytes32() }
    package func uint64() -> UInt64 { bytes(8).reduce(0) { $0 << 8 | UInt64($1) } }
    /// Uniform in `0 ..< 1`.
    package func unit() -> Double { Double(uint64() >> 11) * 0x1p-53 }
}
