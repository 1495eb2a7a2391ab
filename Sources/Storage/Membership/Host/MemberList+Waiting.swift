import QuloudCore

extension MemberList {
    /// Returns true once a recovered host's time for gathering its members is over, and false at once if it has none.
    package func awaitEndOfGathering(_ time: any TimeSource) async -> Bool {
        guard isGathering(at: time.now) else { return false }
        // By the hour, because the clock may be set meanwhile.
        while isGathering(at: time.now) {
            guard (try? await time.sleep(for: .seconds(3600))) != nil else { return false }
        }
        return true
    }
}
