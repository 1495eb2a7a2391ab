import QuloudCore
import QuloudCrypto

/// Reads every blob back within a period, a few at a time, so that damage is known before anybody needs the chunk. What is
/// damaged or gone is marked: the owner's next audit hears the truth; what was marked before and is right, is taken back. Blobs
/// that the index does not know, as a crash between blob and index leaves them, are brought into it on the way.
package actor Scrub {
    private let context: HolderContext
    private var position: HoldingKey?
    /// Blobs that are due but not read yet, in fractions.
    private var due = 0.0
    /// Ten times a tenth is a little less than one.
    private static let rounding = 1e-9

    /// Why the last `advance` left blobs of a bucket unchecked.
    package private(set) var gap: String?

    package init(_ context: HolderContext) { self.context = context }

    /// Reads as many as are due after `elapsed` more time; returns how many were found damaged or gone that were not known to be.
    package func advance(by elapsed: Duration, within period: Duration) async throws -> Int {
        let usage = try await context.index.usage()
        let count = Double(max(1, usage.chunks))
        gap = nil
        due += count * elapsed.inSeconds / max(period.inSeconds, 1)
        var damaged = 0
        while due + Self.rounding >= 1, !Task.isCancelled {
            guard mayRead(usage), let stretch = try await nextStretch(), position != nil || stretch.count > 0 else {
                due = 0
                break
            }
            damaged += try await context.adopt(stretch.orphans).quarantined
            for holding in try await context.index.holdings(after: position, limit: stretch.known.count) {
                guard mayRead(usage) else { return damaged }
                if try await isNewlyLost(holding) { damaged += 1 }
            }
            due -= Double(stretch.count)
            // Around once: begin again, not more than once a call.
            if stretch.end == nil { due = min(due, count) }
            position = stretch.end
        }
        return damaged
    }

    private func mayRead(_ usage: HolderUsage) -> Bool {
        guard context.budget?.allows(.scrub, storedBytes: usage.storedBytes) == false else { return true }
        gap = "what is left of [holder] s3_read_limit is reserved for audits"
        return false
    }

    /// Nil during a bucket's outage, which is reported once and not at every step.
    private func nextStretch() async throws -> StoreStretch? {
        do {
            return try await context.stretch(after: position, limit: min(64, Int(due + Self.rounding)))
        } catch let error as BlobStoreError where context.budget != nil {
            context.noting(context.watch.isAbsent(error.description))
            gap = error.description
            return nil
        }
    }

    private func isNewlyLost(_ holding: Holding) async throws -> Bool {
        guard let terms = context.terms(of: holding) else { return try await !isSoundBeneath(holding) }
        let held = await context.read(holding, terms)
        if let budget = context.budget {
            budget.count(held, of: holding, for: .scrub)
            if case .unreadable = held { gap = context.watch.problem ?? "a blob could not be read" }
        }
        switch held {
        case .damaged, .missing: return holding.state.isWhole
        case .sealed, .unreadable: return false
        }
    }

    /// The row is damaged, its blob need not be: what the blob says takes the row's place.
    private func isSoundBeneath(_ holding: Holding) async throws -> Bool {
        let found = try await context.adopt([holding.key])
        if found == Adoption() { try await context.forget(holding) }
        return found.quarantined == 0 && found != Adoption()
    }
}
