import QuloudCore

/// When the locks in a bucket are extended, and how long they can be relied on: pure.
///
/// Objects are locked for twice the time that is promised, when they are written and by each pass over all of them.
package enum LockRule {
    /// What is left of the date up to which everything is locked, if objects are written with this setting from now on.
    package static func until(_ known: Timestamp?, lockFor: Duration, at now: Timestamp) -> Timestamp? {
        lockFor > .zero ? known.map { min($0, now.advanced(by: lockFor * 2)) } : nil
    }

    package static func isDue(lockedUntil: Timestamp?, lockFor: Duration, at now: Timestamp) -> Bool {
        lockFor > .zero && lockedUntil.map { $0.since(now) <= lockFor * 1.1 } ?? true
    }
}

extension OwnerContext {
    /// Before anything is written to a store: a shorter setting gives new objects shorter locks than the others have.
    package func limitLockedUntil(of store: OwnStore) async throws {
        let known = stores[store.id]?.record.lockedUntil
        let left = LockRule.until(known, lockFor: .seconds(store.site.lockSeconds), at: time.now)
        if left != known { try await note(about: store.id) { $0.lockedUntil = left } }
    }
}
