import QuloudRuntime

/// Announces this node's link port on the local network, and watches for those of other nodes.
package enum LinkDiscovery {
    /// All current announcements, including this node's, or why Avahi cannot be used for now.
    package typealias State = Result<Set<LinkSighting>, DiscoveryError>

    /// Pauses between attempts to reach the daemon. Most machines without one never get one.
    private static let firstPause = Duration.seconds(2)
    private static let longestPause = Duration.seconds(300)

    /// Yields each new state, and outlives restarts of the daemon. The announcement ends with the iteration.
    /// - Parameter port: nil only watches.
    package static func states(announcing record: LinkRecord, port: UInt16?) -> AsyncStream<State> {
        let (states, continuation) = AsyncStream.makeStream(of: State.self, bufferingPolicy: .bufferingNewest(1))
        do throws(DiscoveryError) {
            let loop = try AvahiLoop()
            continuation.onTermination = { _ in loop.end() }
            loop.start { keep(record, port, loop, continuation) }
        } catch {
            continuation.yield(.failure(error))
            continuation.finish()
        }
        return states
    }

    private static func keep(
        _ record: LinkRecord, _ port: UInt16?, _ loop: AvahiLoop, _ continuation: AsyncStream<State>.Continuation
    ) {
        var backoff = Backoff(firstPause, upTo: longestPause)
        while true {
            do throws(DiscoveryError) {
                try follow(record, port, loop) { sightings in
                    backoff.reset()
                    continuation.yield(.success(sightings))
                }
            } catch {
                continuation.yield(.failure(error))
            }
            guard loop.wait(backoff.next()) else { return continuation.finish() }
        }
    }

    /// Uses one connection until it fails or the loop ends.
    private static func follow(
        _ record: LinkRecord, _ port: UInt16?, _ loop: AvahiLoop, changed: (Set<LinkSighting>) -> Void
    ) throws(DiscoveryError) {
        let connection = try AvahiConnection(loop)
        let browser = try LinkBrowser(connection)
        var announcement: ServiceAnnouncement?
        if let port {
            announcement = try ServiceAnnouncement(
                "Quloud \(record.tag)", type: LinkRecord.serviceType, texts: record.texts, port: port, connection)
        }
        var last: Set<LinkSighting>?
        while !loop.isOver {
            try announcement?.follow()
            let sightings = try browser.sightings()
            if sightings != last { changed(sightings) }
            last = sightings
            _ = loop.turn()
        }
    }
}
