import QuloudCore

/// Fits what a broker relays into one of its host's rate limits, beside the host's own chunks.
package struct RelayShare: Sendable {
    private let limit: RateLimit
    private let time: any TimeSource

    package init(sharing limit: RateLimit, time: any TimeSource) {
        self.limit = limit
        self.time = time
    }

    /// The bytes of a twentieth of a second; nil at an hour without a limit.
    package var allowance: Int? { limit.rate().map { Int(min($0 / 20, 1e9)) } }

    /// Charges bytes that have passed, and returns when more may follow.
    ///
    /// The host books whole chunks, and waiting behind those would look like a dead broker. The relay therefore never
    /// falls below half the rate, and the host's next chunks wait for what it took.
    package func pay(_ bytes: Int) async {
        guard let rate = limit.rate() else { return }
        let atHalfRate: Duration = .seconds(2 * Double(bytes) / rate)
        let passed: Void? = try? await time.limit(atHalfRate) { [limit] in try await limit.pass(bytes) }
        if passed == nil { limit.charge(bytes) }
    }
}
