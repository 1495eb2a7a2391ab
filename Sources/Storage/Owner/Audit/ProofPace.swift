import QuloudCore

/// How much one challenge asks of a holder, and how long the holder may take: pure.
enum ProofPace {
    /// A holder reads for two minutes at most, and then says which chunks it did not come to.
    static let longTimeout: Duration = .seconds(150)
    /// A holder that is known to be slow is asked for what it reads in so many seconds.
    private static let batchSeconds = 30.0
    /// So one response lets the next batch be four times its size at most.
    private static let shortestSample: Duration = .seconds(batchSeconds / 4)

    /// Long enough for a slow disk to read it all.
    static func usualTimeout(forReading bytes: Int) -> Duration {
        min(.seconds(10) + .milliseconds(bytes / 4000), longTimeout)
    }

    /// - Parameter speed: bytes in a second; nil unless the holder has been slow.
    static func batchBytes(speed: Double?, usual: Int) -> Int {
        speed.map { max(1, Int(min($0 * batchSeconds, Double(usual)))) } ?? usual
    }

    /// The time to count for a response when the holder's speed is estimated; nil if it says nothing about the speed.
    ///
    /// A rate limit lets the first chunk pass at once and delays the next, so a very slow holder can prove a short
    /// list in no time. If that were taken for its speed, the next batch would be more than it can read.
    static func sampleTime(of bytes: Int, took: Duration, usualTimeout: Duration, speed: Double?) -> Duration? {
        // A short time is mostly the way there and back, or a disk that woke up.
        guard let speed else { return took > usualTimeout ? took : nil }
        guard took < shortestSample else { return took }
        return Double(bytes) / shortestSample.inSeconds > speed ? shortestSample : nil
    }

    /// Splits chunks into as many challenges as it takes. A batch ends with the chunk that brings it to `bytesMax`.
    static func batches<Chunk>(of chunks: [Chunk], bytesMax: Int, size: (Chunk) -> Int) -> [[Chunk]] {
        let chunksMax = MessageKind.sumsRequest.chunksMax
        var batches: [[Chunk]] = []
        var bytes = 0
        for chunk in chunks {
            if batches.isEmpty || bytes >= bytesMax || batches[batches.count - 1].count >= chunksMax {
                batches.append([])
                bytes = 0
            }
            batches[batches.count - 1].append(chunk)
            bytes += size(chunk)
        }
        return batches
    }
}

extension OwnerContext {
    func proofBytes(at node: NodeID) -> Int {
        ProofPace.batchBytes(speed: destinations[node].paces.proof.speed, usual: settings.auditBatchBytes)
    }
}
