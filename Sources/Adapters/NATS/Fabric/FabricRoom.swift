import QuloudCore

/// Keeps one member from filling the broker's store, so that others find no room: what lies there for whoever has too much is deleted.
/// An owner that means well sends it again, and never has so much under way.
package enum FabricRoom {
    private static let pause: Duration = .seconds(10)
    /// A member may have so much of a small store, and three quarters of a larger one.
    private static let leastShare: Int64 = 128 << 20

    /// Looks every ten seconds, until cancelled or the connection ends.
    package static func keep(at broker: NATSSettings, log: FabricLog) async throws(NATSError) {
        let connection = try await NATSConnection.connect(broker)
        defer { Task { await connection.close() } }
        let jetStream = JetStream(connection)
        while !Task.isCancelled {
            for member in try await clear(jetStream) {
                log(
                    Note(
                        .brokerFilled, subject: member,
                        "member \(member) was using too much of the broker's storage; deleted its buffered chunks"))
            }
            do { try await Task.sleep(for: pause) } catch { return }
        }
    }

    /// Deletes all that a node has published.
    package static func purge(_ node: NodeID, over connection: NATSConnection) async throws(NATSError) {
        let jetStream = JetStream(connection)
        try await jetStream.purge(FabricSubjects.dataStream, filter: FabricSubjects.data(of: node))
        try await jetStream.purge(FabricSubjects.receiptStream, filter: FabricSubjects.receipts(from: node))
        for filter in FabricSubjects.tickets(from: node) {
            try await jetStream.purge(FabricSubjects.ticketStream, filter: filter)
        }
    }

    /// Returns the tokens of those who had too much.
    static func clear(_ jetStream: JetStream) async throws(NATSError) -> [String] {
        let stream = FabricSubjects.dataStream
        let info = try await jetStream.streamInfo(stream)
        let most = info.config.maxBytes
        guard most > 0, info.state.bytes > UInt64(most) / 2 else { return [] }
        let subjects = try await jetStream.subjects(in: stream, FabricSubjects.allData).keys
        let share = max(most / 4 * 3, leastShare)
        var greedy: [String] = []
        for (member, own) in Dictionary(grouping: subjects, by: { FabricSubjects.owner(ofData: $0) ?? "" }) {
            // Less than it could be at most: nothing has to be measured.
            guard Int64(own.count) * Int64(FabricSettings.payloadNeeded) > share else { continue }
            guard try await size(of: own, jetStream) > share else { continue }
            try await jetStream.purge(stream, filter: FabricSubjects.data(ofMember: member))
            greedy.append(member)
        }
        return greedy
    }

    /// Estimated by some of them, since the server tells no sizes.
    private static func size(of subjects: [String], _ jetStream: JetStream) async throws(NATSError) -> Int64 {
        var (bytes, count): (Int64, Int64) = (0, 0)
        for subject in subjects.shuffled().prefix(samples) {
            guard let found = try await jetStream.directGet(FabricSubjects.dataStream, lastFor: subject) else {
                continue
            }
            (bytes, count) = (bytes + Int64(found.payloadCount), count + 1)
        }
        return count > 0 ? bytes / count * Int64(subjects.count) : 0
    }

    private static let samples = 16
}
