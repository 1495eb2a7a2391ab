import QuloudCore

/// What became of blobs that the index did not know.
package struct Adoption: Sendable, Equatable {
    /// In the index now.
    package var adopted = 0
    /// Damaged. A file of which nothing can be decrypted is moved out of the way.
    package var quarantined = 0
    /// Files that the disk did not give back, or that a newer version wrote: they lie where they were.
    package var unreadable = 0
    /// Why the first of them could not be read.
    package var unreadableCause: String?

    package init() {}

    static func += (sum: inout Adoption, more: Adoption) {
        sum.adopted += more.adopted
        sum.quarantined += more.quarantined
        sum.unreadable += more.unreadable
        sum.unreadableCause = sum.unreadableCause ?? more.unreadableCause
    }
}

/// Brings the blobs of a pack into the index, if it does not know them or no longer understands their rows.
struct AdoptBlobs: Sendable {
    private let context: HolderContext
    private let trustsTables: Bool

    /// - Parameter trustsTables: for a lost index, whose blobs are too many to read. Otherwise each is checked, since
    ///   after a crash a table may be on the disk without the blobs that it lists.
    init(_ context: HolderContext, trustsTables: Bool = false) {
        (self.context, self.trustsTables) = (context, trustsTables)
    }

    /// Leaves a pack alone that is being written.
    func adopt(_ pack: PackID) async throws -> Adoption {
        try await context.openPacks.exclusively(pack) { try await adopt(claimed: pack) } ?? Adoption()
    }

    /// For a caller that has the pack exclusively.
    func adopt(claimed pack: PackID) async throws -> Adoption {
        // A store that gave up may show names that a power cut takes back.
        _ = try await context.blobs.room()
        do {
            guard let survey = try await PackSurvey(pack, in: context.blobs, by: context.keys) else {
                return Adoption()
            }
            return try await adopt(survey, of: pack)
        } catch {
            // Skipping a whole store would leave an index that denies chunks which are still there.
            guard let failure = error as? BlobStoreError, failure.kind == .failed || failure.kind == .tooLarge else {
                throw error
            }
            return skip(pack, because: failure.description)
        }
    }

    private func adopt(_ survey: PackSurvey, of pack: PackID) async throws -> Adoption {
        let isKnown = try await context.index.record(of: pack) != nil
        switch survey.content {
        case .newerFormat: return skip(pack, because: "a newer version of quloud wrote it")
        // A crash leaves such a file. With the index lost too, it may just as well be a pack that the disk has wiped.
        case .blank where !isKnown && (!trustsTables || survey.size == 0):
            try await context.blobs.remove([pack])
            return Adoption()
        case .foreign where !isKnown, .blank where !isKnown: return try await quarantine(pack)
        case .listed, .scanned, .blank, .foreign:
            let found = survey.holdings(
                in: pack, by: context.keys, leaseMax: context.settings.leaseMax, now: context.time.now)
            return try await context.changes.changing(Set(found.map(\.key))) {
                try await record(found, of: pack, survey)
            }
        }
    }

    private func record(_ found: [Holding], of pack: PackID, _ survey: PackSurvey) async throws -> Adoption {
        let here = try await context.index.holdings(in: [pack])
        let understood = Set(here.filter { context.terms(of: $0) != nil }.map(\.place))
        let known = try await context.index.record(of: pack) ?? PackRecord(pack)
        // Dead blobs stay in a pack until they are freed, but are in no table that was written after they died.
        let mayFindDead = known.deadBlobs > 0 && !(survey.endsWithTable && survey.size > known.length)
        let unknown = found.filter { blob in
            let isDead = mayFindDead && blob.place.offset < known.length && !here.contains { $0.place == blob.place }
            return !isDead && !understood.contains(blob.place)
        }
        let elsewhere = try await context.index.holdings(of: unknown.map(\.chunk))
        var rows: [HoldingKey: Holding] = [:]
        for blob in unknown {
            let other = rows[blob.key] ?? elsewhere[blob.chunk]?.first { $0.key == blob.key }
            if try await isWorthARow(blob, besides: other, survey) { rows[blob.key] = blob }
        }
        // They may be in the page cache only.
        if !rows.isEmpty, !trustsTables, context.blobs.appends {
            try await context.blobs.batch(into: pack, isNew: false).commit()
        }
        let places = Set(rows.values.map(\.place))
        let replaced = here.filter { places.contains($0.place) && rows[$0.key] == nil }
        if !replaced.isEmpty { try await context.index.remove(replaced) }
        // Torn blobs and second copies are freed like any others. A replaced row's blob is not dead.
        let unused = unknown.filter { !places.contains($0.place) }
        let isUntidy = !unused.isEmpty || !survey.endsWithTable && !isAlone(found)
        let dead = PackChange.dead(pack, blobs: isUntidy ? 1 : 0, bytes: unused.storedBytes - replaced.storedBytes)
        try await context.index.commit(rows.values.sorted { $0.place < $1.place }, [.length(pack, survey.size), dead])

        var result = Adoption()
        result.quarantined = rows.values.count { $0.state == .damaged }
        result.adopted = rows.count - result.quarantined
        for row in rows.values where row.state == .damaged {
            noteDamage(row.chunk.short, "a blob in pack \(pack.short) is damaged, and was not in the index")
        }
        return result
    }

    private func isAlone(_ blobs: [Holding]) -> Bool { blobs.contains { $0.place == BlobPlace(alone: $0.key) } }

    /// - Parameter other: a row for the same holding, which stays if its blob is right.
    private func isWorthARow(_ blob: Holding, besides other: Holding?, _ survey: PackSurvey) async throws -> Bool {
        if let other, other.place != blob.place {
            guard try await !context.isIntact(other) else { return false }
            return try await context.isIntact(blob)
        }
        // A blob by itself was written atomically, so it cannot be a torn one.
        if trustsTables || isAlone([blob]) { return true }
        return survey.endsWithTable ? try await context.isIntact(blob) : blob.state == .stored
    }

    private func skip(_ pack: PackID, because reason: String) -> Adoption {
        context.note(
            Note(.blobUnreadable, subject: "blob \(pack.short)", "cannot read the file, so it was skipped: \(reason)"))
        var result = Adoption()
        result.unreadable = 1
        result.unreadableCause = reason
        return result
    }

    private func quarantine(_ pack: PackID) async throws -> Adoption {
        noteDamage(
            "blob \(pack.short)", "file \(pack.short) cannot be decrypted and is not in the index; moved to quarantine")
        try await context.blobs.quarantine(pack)
        var result = Adoption()
        result.quarantined = 1
        return result
    }

    private func noteDamage(_ subject: String, _ text: String) {
        context.counters.update { $0.damaged += 1 }
        context.note(Note(.blobUnknown, subject: subject, text))
    }
}
