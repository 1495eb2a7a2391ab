import QuloudCore
import QuloudRuntime

/// A holding that a request has proved a right to.
struct ProvedClaim<Key> {
    let holding: Holding
    let terms: HoldingTerms
    /// The key that the proof fits.
    let key: Key
}

extension ProvedClaim: Sendable where Key: Sendable {}

extension HolderContext {
    /// False for an own store. Only its own process can send it requests, so their proofs would show nothing.
    var checksProofs: Bool { localOwner == nil }

    /// For each chunk of a request the holding whose key the proof fits, if there is one. Fitting proofs use up the
    /// request's nonce.
    /// - Parameter fittingKey: nil unless the proof at this index fits a key of these terms.
    func claims<Key>(
        on chunks: [ChunkID], in request: RequestContext, fittingKey: (_ index: Int, ChunkID, HoldingTerms) -> Key?
    ) async throws -> [ProvedClaim<Key>?] {
        let claims = try await matches(of: chunks) { position, holding -> ProvedClaim<Key>? in
            guard let terms = terms(of: holding), let key = fittingKey(position, holding.chunk, terms) else {
                return nil
            }
            return ProvedClaim(holding: holding, terms: terms, key: key)
        }
        // By member and not by holding, or a large renewal would fill the cache.
        let proved = Set(claims.compactMap { $0?.terms.member }).sorted().map { HoldingKey($0.value) }
        try router.admit(request, proving: proved)
        return claims
    }
}
