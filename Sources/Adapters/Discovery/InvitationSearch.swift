/// Looks for the host of an invitation on the local network.
package enum InvitationSearch {
    /// How long others may still answer after the first: several hosts can have given out the same number.
    private static let gathering = Duration.milliseconds(300)
    /// What a daemon that is well never needs to answer a call.
    private static let patience = Duration.seconds(2)

    /// Addresses to try in turn, 16 at most, as `host:port` with brackets around IPv6. Anybody on the network can announce any: who
    /// it is shows only when the invitation is taken up.
    ///
    /// - Parameters:
    ///   - number: what the invitation's code begins with.
    ///   - time: how long to wait for the first answer. Cancelling the task ends it sooner.
    /// - Returns: nothing, when nobody answered.
    /// - Throws: at once, when no Avahi daemon runs here.
    package static func find(number: Int, within time: Duration) async throws(DiscoveryError) -> [String] {
        let loop = try AvahiLoop()
        defer { loop.end() }
        let deadline = ContinuousClock.now + time
        let result: Result<[String], DiscoveryError> = await withTaskCancellationHandler {
            do throws(DiscoveryError) {
                return .success(
                    try await loop.run(patience: time + patience) { loop, answer in
                        answer.give(
                            Result { () throws(DiscoveryError) in
                                try search(InvitationRecord(number: number), loop, until: deadline)
                            })
                    })
            } catch {
                return .failure(error)
            }
        } onCancel: {
            loop.end()
        }
        return try result.get()
    }

    private static func search(
        _ wanted: InvitationRecord, _ loop: AvahiLoop, until deadline: AvahiLoop.Instant
    ) throws(DiscoveryError) -> [String] {
        let browser = try InvitationBrowser(for: wanted, AvahiConnection(loop))
        var end: AvahiLoop.Instant?
        while loop.turn(until: end ?? deadline) {
            if !browser.found.isEmpty, end == nil { end = min(deadline, .now + gathering) }
            if let failure = browser.failure {
                guard browser.found.isEmpty else { break }
                throw failure
            }
        }
        return browser.found
    }
}
