import QuloudCore
import QuloudOwner

/// An audit or a drill that ended with an error instead of a result. It stays in status until the same check finishes.
package struct FailedCheck: Codable, Sendable, Equatable {
    package enum Kind: String, Codable, Sendable { case audit, drill }

    /// "audit" or "drill".
    package var check: Kind
    /// The backup set of a drill; otherwise empty.
    package var set: String
    /// When it last failed.
    package var at: Int64
    package var problem: String

    fileprivate static func subject(_ check: Kind, of set: String) -> String { "\(check.rawValue) \(set)" }
}

extension FailedCheck: Observation {
    package static let kind = ObservationKind.check

    package init(from reader: inout WireReader) throws(WireError) {
        guard let check = Kind(rawValue: try reader.longText()) else { throw .outOfRange("check") }
        self.init(check: check, set: try reader.longText(), at: try reader.integer(), problem: try reader.longText())
    }

    package func write(to writer: inout WireWriter) {
        writer.put(long: check.rawValue.utf8)
        writer.put(long: set.utf8)
        writer.put(at)
        writer.put(long: problem.utf8)
    }
}

/// No check fails without changing status, whether a user or the schedule has started it.
extension OwnerService {
    func checking<Value>(_ check: FailedCheck.Kind, of set: String = "", _ work: () async throws -> Value)
        async throws -> Value
    {
        let subject = FailedCheck.subject(check, of: set)
        do {
            let value = try await work()
            if try await context.catalog.observations(.check)[subject] != nil {
                try await context.catalog.keep(nil, as: .check, of: subject)
            }
            return value
        } catch {
            // The broker and the clock have findings of their own, which end when the cause does.
            let hasFinding = (error as? FabricError)?.isOfBroker == true || error is ClockIsOff
            guard !hasFinding, !Task.isCancelled, !(error is CancellationError) else { throw error }
            let now = context.time.now.milliseconds
            // If the catalog is what fails, the first error says more.
            try? await context.keep(
                FailedCheck(check: check, set: set, at: now, problem: explain(error).message), of: subject)
            throw error
        }
    }

    /// Without drills of sets that have no snapshot left, which nothing could end.
    func failedChecks() async throws -> [FailedCheck] {
        let failed = try await context.observed(FailedCheck.self).sorted { $0.key < $1.key }.map(\.value)
        guard !failed.isEmpty else { return [] }
        let sets = Set(try await newestOfEachSet().map(\.notes.set))
        return failed.filter { $0.check == .audit || sets.contains($0.set) }
    }

    /// Returns the stores in which it has found damage.
    func checkOnRequest(_ stores: [KnownStore]) async throws -> [KnownStore] {
        let before = try await context.records()
        try await withThrowingDiscardingTaskGroup { group in
            for store in stores { group.addTask { try await self.checkOnRequest(store) } }
        }
        let after = try await context.records()
        return stores.filter { after[$0.id]?.failures ?? 0 > before[$0.id]?.failures ?? 0 }
    }

    /// Lists a bucket and checks the head of any store. A failure goes into the store's record, so that the audit goes
    /// on with the others and the daily work repeats the check.
    private func checkOnRequest(_ store: KnownStore) async throws {
        guard store.attached != nil else { return }
        for chore in store.store.site.isDisk ? [.head] : [StoreChore.listing, .head] {
            var problem: String?
            do {
                if chore == .head { try await checkHead(of: store) }
                // Packs that cannot be read are on record already, and must stay there.
                if chore == .listing, try await list(store) != nil { continue }
            } catch {
                try Task.checkCancellation()
                problem = Failure(ofStore: error).message
            }
            guard problem != nil || store.record.failures.of(chore) != nil else { continue }
            try await context.note(about: store.id) { [problem, now = context.time.now] in
                $0.failures.note(chore, problem: problem, at: now, wasRequested: true)
            }
        }
    }

    /// Adds what the last weeks have shown of the stores' reliability.
    func withRecords(_ stores: [StoreStatus]) async throws -> [StoreStatus] {
        let (records, losses) = (try await context.records(), try await context.observed(LossRecord.self))
        let held = try await context.catalog.summary().stores.map(\.holder).filter { $0.replicas.suspect > 0 }
        return stores.map { store in
            var store = store
            store.suspectChunks = held.first { $0.node.id.description == store.node }?.replicas.suspect
            store.record = NodeID(hex: store.node).flatMap { records[$0] }.map(ReliabilityReport.init)
            store.record?.avoidedFor = nil
            if store.record?.failures ?? 0 > 0 { store.lostAt = losses[store.node]?.at.milliseconds }
            return store
        }
    }
}
