import QuloudCore
import QuloudCrypto

/// What came of the wish to vouch for a holding again.
enum Vouched: Sendable {
    case receipt(SignedReceipt)
    /// Its bytes are not here any more: it may be stored anew.
    case gone
    /// The disk did not answer; nothing is said about the chunk.
    case busy
}

extension HolderContext {
    /// The receipt of what is held already. Its bytes are read first, it is taken out of the trash if it was there, and
    /// its lease is made long enough for the request: a receipt must not be for what is about to be removed.
    func vouch(for key: HoldingKey, _ request: StoreRequest) async throws -> Vouched {
        try await changes.changing([key]) {
            let known = try await index.holdings(of: [request.chunk])[request.chunk]
            guard let held = known?.first(where: { $0.key == key }), held.state.isWhole else { return .gone }
            guard let terms = terms(of: held) else {
                // The row says nothing; the blob may be sound, and repairs it when the scrub comes by.
                var unknown = held
                unknown.state = .damaged
                try await index.commit([unknown])
                return .gone
            }
            switch await settle(held, terms) {
            case .unreadable where settings.isOwnStore && watch.problem == nil:
                // Its owner offers the bytes just now, so nothing is lost by writing them again.
                var unreadable = held
                unreadable.state = .damaged
                try await index.commit([unreadable])
                // An archived pack is intact, and is reported as archived.
                if await !isArchived(held.place.pack) { await localOwner?.foundUnreadable(held.chunk) }
                return .gone
            case .unreadable: return .busy
            case .damaged, .missing: return .gone
            case .sealed: break
            }
            let lease = settings.lease(asked: request.lease)
            var current = held
            current.state = .stored
            current.trashedUntil = nil
            if held.leaseUntil < time.now.advanced(by: lease / 2) { current.leaseUntil = time.now.advanced(by: lease) }
            current.guardedUntil = GuardRule.later(
                held.guardedUntil, GuardRule.end(request.guardFor, lease: lease, from: time.now))
            // From now on it is this run's: what an earlier one says of surplus is not about it.
            if terms.mailbox != request.mailbox {
                current.sealedTerms = RowTerms.seal(terms.answering(request.mailbox), of: held.chunk, by: keys)
            }
            if current != held { try await index.commit([current]) }
            counters.update { $0.resent += 1 }
            return .receipt(
                receipt(
                    chunk: current.chunk, terms: terms, leaseUntil: current.leaseUntil, mailbox: request.mailbox))
        }
    }
}
