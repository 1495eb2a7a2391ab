import QuloudCore
import QuloudOwner
import QuloudServices

extension [StoreStatus] {
    package func table(_ time: TimeText) -> String {
        var table = Table([("store", .left), ("place", .left), ("size", .right), ("free", .right), ("state", .left)])
        for store in self {
            table.add([
                store.name, store.place, store.isReadOnly || store.isUnseen ? "–" : Wording.bytes(store.sealedBytes),
                store.freeBytes.map { Wording.bytes($0) } ?? "–", store.summary(time),
            ])
        }
        var facts = Facts()
        let lines = flatMap { store in
            let forecast = store.isReadOnly || store.isFull ? nil : store.space?.forecast(time)
            let gauge = store.space?.gauge(time, isAway: store.state != .attached)
            return [gauge, forecast, store.bucketChecks(time), store.recordText].compactMap(\.self).map {
                (name: store.name, text: $0)
            }
        }
        for line in lines { facts.add(SafeText.line(line.name), line.text) }
        return table.text + (lines.isEmpty ? "" : "\n" + facts.text)
    }

    /// With what is wrong, and what to do.
    package func text(_ time: TimeText) -> String {
        let findings = flatMap { $0.findings(time, hasBackups: false) }
        return table(time) + (findings.isEmpty ? "" : "\n" + findings.text)
    }

    /// For the report of some work: "usb is up to date; cloud lacks 3 chunks".
    var outcome: String {
        filter { !$0.isReadOnly }.map { "\(SafeText.line($0.name)) \($0.shortState)" }.joined(separator: "; ")
    }

    /// Of the stores that could not be used.
    var shortfall: Failure? {
        let messages = failed.map { ($0.state == .failed ? "store \($0.name): " : "") + ($0.problem ?? "") }
        return failed.first.map { Failure(.partly, messages, hint: $0.hint) }
    }
}

extension StoreStatus {
    /// As after a recovery from elsewhere: nothing is known of its content.
    var isUnseen: Bool { state != .attached && listedAt == nil && currentAt == nil && chunks == 0 }

    private static let ahead = "has backups that this machine's catalog lacks"

    private func currentState(_ time: TimeText) -> String {
        if rehearsalFailedAt != nil { return "caught up, but FAILED its rehearsal" }
        if lackingChunks > 0 { return "caught up, but lacks \(HumanText.count(lackingChunks, "chunk"))" }
        if hasNoSnapshot == true { return "no snapshot yet" }
        return staleSince.map { "caught up, but the last backup was \(time.ago($0))" } ?? "up to date"
    }

    fileprivate var shortState: String {
        if movedTo != nil { return "has moved" }
        if isAway { return "is \(state.rawValue)" }
        if problem != nil { return isFull ? "is full" : "has failed" }
        if destination?.state == .busy { return "is busy" }
        if isAhead == true { return Self.ahead }
        if lackingChunks > 0 { return "lacks \(HumanText.count(lackingChunks, "chunk"))" }
        guard isCurrent else { return "is behind" }
        if rehearsalFailedAt != nil { return "failed its rehearsal" }
        if hasNoSnapshot == true { return "has no snapshot yet" }
        return staleSince == nil ? "is up to date" : "has no recent backup"
    }

    func summary(_ time: TimeText) -> String {
        let behind = currentAt.map { "last up to date \(time.ago($0))" } ?? "no complete replica yet"
        let age = isUnseen ? "not seen by this machine yet" : isCurrent ? currentState(time) : behind
        let content = isReadOnly ? "only read" : isAhead == true ? Self.ahead : age
        if let destination, destination.state == .emptied { return destination.text(time) }
        if let destination, destination.state == .busy, destination.cause != nil {
            return "\(destination.text(time)); \(content)"
        }
        switch state {
        case .failed: return "\(destination?.text(time) ?? "FAILED"); \(content)"
        case .unplugged: return "unplugged; \(content)"
        case .ejected:
            if let movedTo { return "moved to \(SafeText.line(movedTo)); \(content)" }
            return "\(isUnmounted == true ? "unmounted, can be unplugged" : "ejected, but still mounted"); \(content)"
        case .opening: return "being opened; \(content)"
        case .unchecked: return "not looked at; \(content)"
        case .attached:
            if problem != nil { return "\(isFull ? "FULL" : "READ-ONLY"); \(content)" }
            if !isCurrent, !isReadOnly, isAhead != true {
                let rest = lackingChunks > 0 ? HumanText.count(lackingChunks, "chunk") : "only the snapshot list"
                return "catching up, \(rest) to go"
            }
            guard bucket == nil else { return content }
            return
                "\(content); \(mayUnplug ? "can be unmounted and unplugged" : "in use, so eject it before unplugging")"
        }
    }

    /// What was checked of a bucket, and what protects it.
    fileprivate func bucketChecks(_ time: TimeText) -> String? {
        guard let bucket, !isReadOnly else { return nil }
        let listed = listedAt.map { "listed \(time.ago($0))" } ?? "not listed yet"
        let sampled =
            "read back \(HumanText.count(bucket.sampledChunks, "chunk")) (\(Wording.bytes(bucket.sampledBytes))) since "
            + "\(time.date(bucket.sampledSince)), of at most \(bucket.samplePercent) % a month"
        return "\(listed); \(sampled); \(protection(bucket, time))"
    }

    private func protection(_ bucket: Bucket, _ time: TimeText) -> String {
        guard survivesBreakIn, let end = bucket.lockedUntil else { return "an intruder here could erase it" }
        let lock = HumanText.duration(.seconds(bucket.lockSeconds))
        return bucket.isLockedAsAsked(time)
            ? "locked for at least \(lock), until \(time.date(end))" : "locked only until \(time.date(end))"
    }

    /// The result of `quloud stores eject`.
    package func ejection(_ time: TimeText) -> String {
        let name = SafeText.line(name)
        guard state != .unplugged else { return "\(name) is not plugged in" }
        let age =
            currentAt.map { "is behind, and was last up to date \(time.ago($0))" } ?? "has no complete replica yet"
        let hasCaveat = lackingChunks > 0 || staleSince != nil || rehearsalFailedAt != nil || hasNoSnapshot == true
        let current = hasCaveat ? "has " + currentState(time) : "is up to date"
        let known = isReadOnly ? "is closed" : isAhead == true ? Self.ahead : isCurrent ? current : age
        let content = (isFull ? nil : problem).map { "could not be used (\(SafeText.line($0)))" } ?? known
        guard isUnmounted != true else { return "\(name) \(content); you can unplug it" }
        return "\(name) \(content); you can unmount \(SafeText.line(movedTo ?? place)), and then unplug it"
    }
}

/// What a bucket will cost in traffic and requests.
package struct BucketForecast: Sendable {
    private let bytes: Int64
    private let samplePercent: Int
    private let lockFor: Duration
    private static let objectBytes: Int64 = 10_000_000

    /// - Parameter storedBytes: 0 before the first backup, which gives the figures for a terabyte.
    package init(storedBytes: Int64, samplePercent: Int, lockFor: Duration) {
        (bytes, self.samplePercent, self.lockFor) = (storedBytes, samplePercent, lockFor)
    }

    package var text: String {
        let size = bytes > 0 ? bytes : 1 << 40
        let objects = size / Self.objectBytes + 1
        let sample = size / 100 * Int64(samplePercent)
        var facts = Facts()
        facts.add("  upload", "\(Wording.bytes(size)) once, and then what changes")
        facts.add(
            "  download", "at most \(Wording.bytes(sample)) a month for checks, plus a monthly drill and your restores")
        let requests = 9000 + 31 * (objects / 1000 + 10) + sample / 500_000
        facts.add("  requests", "about \(Wording.number(requests / 1000 * 1000)) a month")
        if lockFor > .zero {
            let (lock, twice) = (HumanText.duration(lockFor * 0.9), HumanText.duration(lockFor * 2))
            facts.add(
                "  locks",
                "about \(Wording.number(objects < 1000 ? objects : objects / 1000 * 1000)) more requests every \(lock); pruned data is billed for up to \(twice)"
            )
        }
        return "expected traffic\(bytes > 0 ? "" : " for each TiB"):\n" + facts.text
    }
}

extension HandBackReport {
    package func text(folder: RawText) -> String {
        let reads =
            heads > 0
            ? "`quloud recover --from FOLDER` or `quloud restore --from FOLDER`" : "`quloud restore --from FOLDER`"
        return
            "\(folder) has \(HumanText.count(chunks, "chunk")) (\(Wording.bytes(bytes))) of \(SafeText.line(member)), "
            + "still encrypted. Unmount the disk and hand it over; \(SafeText.line(member)) reads it with \(reads)"
    }

    package var shortfall: Failure? {
        if damaged > 0 {
            return Failure(
                .partly, "\(HumanText.count(damaged, "chunk is", "chunks are")) damaged here, and not on the disk",
                hint: "the member needs another holder for those")
        }
        guard heads == 0 else { return nil }
        return Failure(
            .partly, "this node has no catalog head of \(member), so the disk alone is not enough for a recovery",
            hint: "the member has to recover its catalog over the network first")
    }
}
