import QuloudCore

/// The transitions.
extension DestinationRecord {
    /// After this long without a failure, an earlier one says nothing about the next.
    static let spellGap: Duration = .seconds(30)

    mutating func apply(_ event: DestinationEvent, at time: DestinationTime) {
        let now = time.uptime
        switch event {
        // An own store answers from its index even while its medium hangs.
        case .answered: if kind.isPeer || reachability.value != .unresponsive { noteAnswer(at: time) }
        case .unanswered(let error, let counts): noteSilence(error, counts: counts, at: time)
        case .busy(let cause): noteBusy(cause, at: time)
        case .recovered:
            busySpell = nil
            noteAnswer(at: time)
        case .delivered:
            downloadWait = DownloadWait()
            if isInUse { reachability.set(.reachable, at: time) }
        case .download(let event): downloadWait.apply(event, at: now)
        case .writeSucceeded: writability.set(.writable, at: time)
        case .full(let cause):
            writability.set(.full, because: cause, at: time)
            refusedAt = now
            freeBytes = freeBytes.map { _ in 0 }
        case .writeFailed(let cause): writability.set(.failing, because: cause, at: time)
        case .readOnly(let cause): writability.set(.readOnly, because: cause, at: time)
        case .configured(let kind, let role):
            // The node of a bucket may have become an own store, and nothing that was true of the peer applies to that.
            if kind != self.kind { self = DestinationRecord() }
            (self.kind, self.role) = (kind, role)
        case .opening:
            // A store that keeps failing stays so in status while it is tried again.
            if state == .away || mayRead && busySpell == nil { reachability.set(.opening, at: time) }
        case .attached: reset(to: .reachable, at: time)
        case .unplugged: reset(to: .absent, at: time)
        case .ejected: reset(to: .ejected, at: time)
        case .closed: reset(to: .unchecked, at: time)
        case .unresponsive(let cause): reachability.set(.unresponsive, because: cause, at: time)
        case .refused(let cause): reachability.set(.refused, because: cause, at: time)
        case .emptied(let cause):
            reachability.set(.reachable, at: time)
            content.set(.emptied, because: cause, at: time)
        case .announced(let announcement, let kind, let askedAt):
            if self.kind.isPeer { self.kind = kind }
            note(announcement, askedAt: askedAt, at: time)
        case .greeted(let version, let isAnswered, let askedAt):
            greeting = GreetingRecord(
                version: version, at: askedAt, misses: isAnswered ? 0 : (greeting?.misses ?? 0) + 1)
            mayHaveRestarted = true
        case .incompatible: (isIncompatible, greeting) = (true, nil)
        case .reportedStore(let state): reportedStore = state
        case .passedCheck(let isChallenge):
            missedAt = nil
            if isChallenge { hasVanished = false }
            noteAnswer(at: time)
        case .missedCheck:
            missedAt = now
            if kind.isPeer, ![.absent, .refused].contains(reachability.value) {
                reachability.set(.unresponsive, at: time)
            }
        case .vanished: hasVanished = true
        case .excused(let end): excusedUntil = end
        case .reverted: isReverted = true
        case .settled: isReverted = false
        case .swept: wasSwept = true
        case .removed: removedAt = now
        case .recovery(let wait): recovery = wait
        }
    }

    /// Lays what the catalog has saved over the record. It is all that a process knows right after its start.
    mutating func recall(_ saved: NodeSummary) {
        guard kind.isPeer else { return }
        label = saved.node.label
        hasSavedSilence = saved.silence.missedAt != nil
        isIncompatible = saved.isIncompatible
        reportedStore = saved.profile?.store ?? StoreState()
    }

    /// False for an own store that is not open. The outcome of a request that was still under way must not change that.
    private var isInUse: Bool { kind.isPeer || [.reachable, .busy, .unresponsive].contains(reachability.value) }

    private mutating func noteAnswer(at time: DestinationTime) {
        guard isInUse else { return }
        // A peer may answer everything but downloads, so an answer says nothing of those unless it was offline.
        if kind.isPeer ? reachability.value == .absent : downloadWait.isStale(at: time.uptime) {
            downloadWait = DownloadWait()
        }
        // "Busy" is an answer too, so an answer alone does not end a spell that is still going on.
        if let spell = busySpell, time.uptime - spell.latest < Self.spellGap { return }
        busySpell = nil
        reachability.set(.reachable, at: time)
    }

    private mutating func noteSilence(_ error: FabricError, counts: Bool, at time: DestinationTime) {
        guard isInUse, error.isSilence, reachability.value != .refused else { return }
        let cause = Failure(.failed, error.description)
        if error.kind == .nobody {
            // Only a look at its place tells why an own store is gone.
            if kind.isPeer { reachability.set(.absent, at: time) }
        } else if reachability.value != .unresponsive {
            reachability.set(counts ? .unresponsive : .busy, because: cause, at: time)
        }
    }

    private mutating func noteBusy(_ cause: Failure?, at time: DestinationTime) {
        let now = time.uptime
        busySpell = Spell(since: busySpell?.since ?? now, latest: now)
        let start = reachability.value == .busy ? max(reachability.since?.uptime ?? now, busySpell?.since ?? now) : now
        let isOverdue = reachability.value == .unresponsive || now - start >= kind.busyDeadline
        reachability.set(isOverdue ? .unresponsive : .busy, because: cause ?? reachability.cause, at: time)
    }

    /// Whatever was wrong with an own store is found again when it is next opened.
    private mutating func reset(to new: Reachability, at time: DestinationTime) {
        reachability.set(new, at: time)
        writability.set(.writable, at: time)
        // Unplugging does not bring an emptied store back.
        if new != .absent { content.set(.intact, at: time) }
        (busySpell, downloadWait) = (nil, DownloadWait())
    }

    private mutating func note(_ announcement: Announcement, askedAt: Duration, at time: DestinationTime) {
        (label, isIncompatible) = (announcement.label, false)
        if let removal = removedAt, removal < askedAt { removedAt = nil }
        // Uploads begin while answers are still being collected, so a refusal can be newer than the announcement.
        let free = refusedAt.map { $0 > askedAt } == true ? 0 : announcement.freeBytes
        freeBytes = announcement.notice == nil ? free : nil
        guard kind.isPeer else { return }
        writability.set(freeBytes.map { $0 < Announcement.roomMin } == true ? .full : .writable, at: time)
    }
}
