import QuloudCore

/// In which order destinations are asked for a chunk, and for how long.
extension DestinationRecord {
    /// Lower is asked sooner: those that answer, then those that nobody doubts, then the fastest. Own stores that were not
    /// asked ahead of the peers come after them.
    /// - Parameters:
    ///   - replica: what the catalog knows of a peer's replica.
    ///   - draw: uniform in `0 ..< 1`, so that the load spreads over equals.
    func downloadOrder(of replica: ReplicaState?, draw: Double) -> (lateness: Int, doubt: Int, pace: Int, draw: Double)
    {
        let (doubt, order): (Int, Double) =
            switch replica {
            case .valid: (0, draw)
            case .unproved: (0, 1 + draw)
            case .suspect: (1, draw)
            case .lost: (2, draw)
            case nil: (kind.isOnThisMachine ? 3 : 4, draw)
            }
        return (answersPromptly ? 0 : 1, doubt, paces.downloadRank, order)
    }

    /// What its line needs for a chunk, on top of a timeout.
    var downloadAllowance: Duration {
        kind.isOnThisMachine ? .zero : paces.download.allowance(for: Limits.sealedChunkSizeMax)
    }

    /// A slow line could explain its silence, because nothing has come over it yet.
    var isOnTrial: Bool { kind.isInNetwork && paces.download.speed == nil }
}
