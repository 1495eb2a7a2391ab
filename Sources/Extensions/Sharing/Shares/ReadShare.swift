import QuloudCore
import QuloudCrypto
import QuloudOwner

/// Reads what somebody shares, with nothing but its code: the head that the code belongs to, and what it leads to.
package struct ReadShare: Sendable {
    private let reader: OwnerContext
    private let code: ShareCode

    /// - Parameters:
    ///   - context: of this node, which asks.
    ///   - scratch: a new catalog.
    package init(_ context: OwnerContext, _ code: ShareCode, over scratch: any OwnerCatalog) throws(CryptoError) {
        (self.code, reader) = (code, context.with(try code.keys(), over: scratch))
    }

    /// - Throws: `ShareError.unknown`, `HoldersSilent`; `ChunkUnavailable`, `SealError`, `WireError`.
    package func find() async throws -> Snapshot {
        // Whoever comes first with it is enough: the code tells that it is the right one.
        let survey = HeadSurvey(reader, wantsEarlier: true)
        var found: ShareContent? = try await survey.search(as: reader, grace: .zero) { fitting($0) }
        if found == nil { found = try await contentByName() }
        guard let content = found else { throw ShareError.unknown }
        await reader.vaults.take(VaultKeys(content.epoch, secret: content.secret))
        do { return try await ChunkFetcher(reader).sharedSnapshot(at: content.start) } catch is ChunkUnavailable {
            // Its head outlives it where nobody told the holder.
            throw ShareError.unknown
        }
    }

    package func restore(
        _ snapshot: Snapshot, into target: any RestoreTree, observer: @escaping Observer
    ) async throws -> RestoreProgress {
        try await Restore(reader, target: target, observer: observer).run(snapshot, select: [])
    }

    package func browser() -> SnapshotBrowser { SnapshotBrowser(reader) }

    /// Asks each holder by its own clock, so that silence is not taken for a wrong code.
    private func contentByName() async throws -> ShareContent? {
        let here = Set(try await Discovery(reader).holders().map(\.node))
        let survey = HeadSurvey(reader, wantsEarlier: true)
        try await survey.askAll(expecting: here, others: reader.settings.placement.discovery)
        if let content = fitting(survey) { return content }
        if let silence = survey.silence(of: here) { throw silence }
        return nil
    }

    /// Others who have the code may have signed heads that lead elsewhere.
    private func fitting(_ survey: HeadSurvey) -> ShareContent? {
        for found in survey.found + survey.earlier {
            guard let bytes = try? reader.keys.openHead(found.head.sealedContent),
                let content = try? ShareContent(encoded: bytes),
                content.code.secret.constantTimeEquals(code.secret)
            else { continue }
            return content
        }
        return nil
    }
}
