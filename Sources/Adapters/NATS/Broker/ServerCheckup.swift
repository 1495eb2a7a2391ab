/// Tells when a server of a cluster has stopped doing its part although it still runs. After one failed write,
/// nats-server turns JetStream or a Raft group off until it is restarted, and keeps its clients meanwhile.
struct ServerCheckup: Sendable {
    struct Reading {
        /// nil if it did not greet.
        var hasJetStream: Bool?
        var hasStore = true
        /// What it has logged since it started; the end is enough.
        var log = ""
    }

    static let interval: Duration = .seconds(10)
    /// A busy machine or a reload can explain fewer.
    private static let missesMax = 3
    private static let writeErrors = ["Critical write error", "out of resources", "no space left on device"]

    private var misses = 0

    /// Why the server has to start afresh; nil if it need not.
    mutating func fault(in reading: Reading) -> String? {
        misses = reading.hasJetStream == true ? 0 : misses + 1
        // Lines about a client can quote what that client sent.
        let own = reading.log.split(separator: "\n").filter { !$0.contains("cid:") }
        if own.contains(where: { line in Self.writeErrors.contains { line.contains($0) } }) {
            return "cannot write to its store; check the disk and its free space"
        }
        guard reading.hasStore else { return "has lost its store" }
        guard misses >= Self.missesMax else { return nil }
        return reading.hasJetStream == nil ? "does not respond" : "has turned JetStream off; check the disk"
    }
}
