extension CustodyCatalog {
    /// Hands over, a page at a time, the references of logged and proposed entries that still count. It reads only the
    /// catalog. A reference can come twice.
    /// - Throws: `CatalogError`, `CustodyError`.
    package func liveReferences(_ body: ([CustodyReference]) async throws -> Void) async throws {
        // Proposals first: they may move into the log meanwhile.
        let proposed = try await proposals(limit: .max).compactMap(\.entry.fact.reference)
        let liveness = try await ReferenceLiveness(in: self, proposed: proposed)
        for log in try await subjects(of: .logBatch) {
            let batches = try await batches(of: log)
            for page in batches.pages(of: 1024) {
                let references = page.compactMap { CustodyFact.logBatch($0).reference }
                try await body(references.filter(liveness.counts))
            }
        }
        for kind in CustodyKind.allCases where kind != .logBatch {
            subjects: for subject in try await subjects(of: kind) {
                var next: UInt64 = 0
                while true {
                    // The first leaf tells whether the kind has references, which spares reading most of the log.
                    let page = try await leaves(of: kind, about: subject, from: next, limit: next == 0 ? 1 : 1024)
                    guard let last = page.last else { break }
                    next = last.index + 1
                    let references = try page.compactMap { try $0.entry().fact.reference }
                    if references.isEmpty { break subjects }
                    try await body(references.filter(liveness.counts))
                }
            }
        }
        try await body(proposed.filter(liveness.counts))
    }
}

/// Decides which references a later entry has ended.
private struct ReferenceLiveness {
    private var firstEvents: [String: UInt64] = [:]
    private let orphans: Set<LogBatch>
    private let shares: Set<ShareRecord>
    private let vaultLists: Set<ChunkID>
    private let proposed: Set<CustodyReference>

    init(in catalog: some CustodyCatalog, proposed: [CustodyReference]) async throws {
        self.proposed = Set(proposed)
        orphans = Set(try await catalog.strays())
        shares = Set(try await catalog.shares().map(\.record))
        vaultLists = Set(try await catalog.vaultLists().map(\.id))
        for log in try await catalog.subjects(of: .logTrimmed) {
            firstEvents[log] = try await catalog.firstEvent(of: log)
        }
    }

    func counts(_ reference: CustodyReference) -> Bool {
        let isProposed = proposed.contains(reference)
        return switch reference.subject {
        case .custodyLog: true
        case .eventLog(let batch): isProposed || batch.events.upperBound >= firstEvents[batch.name, default: 0]
        case .orphanedBatch(let batch): isProposed || orphans.contains(batch)
        case .share(let share): shares.contains(share)
        case .vaultList: isProposed || reference.chunks.contains { vaultLists.contains($0.id) }
        }
    }
}
