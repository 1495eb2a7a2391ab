import QuloudCrypto

/// What the list of snapshots has of the custody log: where it is, and the entries that fill no chunk yet.
package struct CustodyPart: Sendable, Equatable {
    package let log: CustodyLog
    /// As they are hashed.
    package let tail: [[UInt8]]

    package init(log: CustodyLog = CustodyLog(), tail: [[UInt8]] = []) { (self.log, self.tail) = (log, tail) }

    func write(to writer: inout WireWriter) {
        writer.put(long: log.encoded)
        writer.put(long: CustodyLeaves.encode(tail))
    }

    init(from reader: inout WireReader) throws(WireError) {
        log = try CustodyLog(encoded: try reader.long(limit: CustodyLog.encodedMax))
        tail = try CustodyLeaves.decode(try reader.long(limit: SealedChunk.plainSizeMax))
        guard UInt64(tail.count) == log.size - log.tail, beginning() != nil else {
            throw .outOfRange("end of the custody log")
        }
    }

    /// The log as a catalog takes it up that has nothing of it: the last entries are there, and those before are missing. `nil` when the entries
    /// are not those that the log ends with.
    /// - Parameters:
    ///   - keys: sign what the owner says of it.
    ///   - waiting: is proposed with it.
    ///   - proposal: the last of those that `waiting` takes the place of.
    ///   - known: so many entries are there already.
    package func beginning(
        by keys: OwnerKeys? = nil, waiting: [CustodyEntry] = [], replacing proposal: UInt64? = nil, known: UInt64 = 0
    ) -> CustodyAddition? {
        let before = MerklePlan.root(of: log.tail).nodes
        let peaks = Array(log.frontier.peaks.prefix(before.count))
        guard var frontier = MerkleFrontier(size: log.tail, peaks: peaks) else { return nil }
        var nodes = Dictionary(zip(before, peaks), uniquingKeysWith: { $1 })
        var leaves: [CustodyLeaf] = []
        for bytes in tail {
            guard let entry = try? CustodyEntry(encoded: bytes) else { return nil }
            let leaf = CustodyLeaf(index: frontier.size, entry)
            for (node, hash) in frontier.append(leaf.hash) { nodes[node] = hash }
            leaves.append(leaf)
        }
        guard frontier == log.frontier else { return nil }
        return CustodyAddition(
            log: log, checkpoint: keys.map { log.checkpoint(by: $0).encoded } ?? [], leaves: leaves, nodes: nodes,
            proposal: proposal, waiting: waiting, known: min(known, log.tail))
    }
}
