/// What audits, recoveries and delegates need to know about a destination.
extension DestinationRecord {
    /// Whether a lasting silence loses its replicas. An own store may be away for weeks, and its listing tells exactly
    /// what it has lost.
    var isJudgedBySilence: Bool { kind.isPeer }

    /// It is meant to have every chunk, and whole, so none is surplus there. Peers share the chunks or their pieces.
    var keepsAllChunks: Bool { !kind.isPeer }

    /// Proofs are downloads that the owner pays for, so it is audited only on request, or for its sample.
    var isBilledForProofs: Bool { kind == .bucket }

    /// Whether other machines can reach it: a delegate, or a recovery over the network.
    var isInNetwork: Bool { kind.isPeer }
}
