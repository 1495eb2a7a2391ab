package import QuloudCore
import Synchronization

extension InMemoryOwnerCatalog: WitnessCatalog {
    package func keep(_ word: WitnessWord) async throws(CatalogError) {
        state.withLock { $0.witnessWords[word.witness] = word }
    }

    package func witnessWords() async throws(CatalogError) -> [WitnessWord] {
        state.withLock { $0.witnessWords.values.sorted { $0.witness < $1.witness } }
    }

    package func keep(_ evidence: ForkEvidence) async throws(CatalogError) -> Bool {
        state.withLock { state in
            guard state.evidence.count < Limits.evidenceMax,
                !state.evidence.contains(where: { $0.other == evidence.other })
            else { return false }
            state.evidence.append(evidence)
            return true
        }
    }

    package func settle(_ other: [UInt8], at moment: Timestamp) async throws(CatalogError) {
        state.withLock { state in
            for index in state.evidence.indices
            where state.evidence[index].other == other && state.evidence[index].settledAt == nil {
                state.evidence[index].settledAt = moment
            }
        }
    }

    package func forkEvidence() async throws(CatalogError) -> [ForkEvidence] { state.withLock(\.evidence) }
}
