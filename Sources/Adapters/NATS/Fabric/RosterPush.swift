import QuloudCore

/// Carries new rosters from the broker host to the members that are online.
package enum RosterPush {
    /// Under the member's inbox prefix, to which every version's permissions let it subscribe.
    static func subject(of member: NodeID) -> String { "_INBOX.\(FabricPermissions.inbox(of: member)).roster" }

    /// Returns once the broker has taken all copies.
    package static func send(_ roster: [UInt8], to members: [NodeID], at broker: NATSSettings) async throws(FabricError)
    {
        let connection: NATSConnection
        do throws(NATSError) { connection = try await .connect(broker) } catch { throw FabricError(error) }
        do throws(NATSError) {
            for member in members { try await connection.publish(subject(of: member), payload: roster) }
            try await connection.flush()
        } catch {
            await connection.close()
            throw FabricError(error)
        }
        await connection.close()
    }

    /// Reports `connected` once the subscription is in place, and again after every reconnect.
    package static func news(for member: NodeID, over connection: NATSConnection) -> AsyncStream<HostNews> {
        let (stream, news) = AsyncStream.makeStream(of: HostNews.self, bufferingPolicy: .bufferingNewest(8))
        let events = connection.events()
        let watching = Task {
            for await event in events {
                if case .disconnected = event { news.yield(.lost) }
                if case .reconnected = event { news.yield(.connected) }
            }
            news.finish()
        }
        let listening = Task { await listen(for: member, over: connection, news) }
        news.onTermination = { _ in
            watching.cancel()
            listening.cancel()
        }
        return stream
    }

    private static func listen(
        for member: NodeID, over connection: NATSConnection, _ news: AsyncStream<HostNews>.Continuation
    ) async {
        while !Task.isCancelled {
            do throws(NATSError) {
                let pushes = try await connection.subscribe(
                    subject(of: member), pendingCountMax: 8, pendingBytesMax: 4 << 20)
                news.yield(.connected)
                while let push = try await pushes.next(until: nil) { news.yield(.pushed(push.payload)) }
            } catch {
                if error.kind == .closed || error.kind == .cancelled { return }
            }
            // Until the subscription works again, this makes the member poll.
            news.yield(.lost)
            try? await Task.sleep(for: .seconds(60))
        }
    }
}
