import QuloudCore
import QuloudCrypto
import QuloudRuntime
import Synchronization

/// Answers an announce request. Owners listen for less than a second, and a sleeping disk takes ten, so a holder whose
/// disks are slow announces what they said last.
struct Announce: Sendable {
    let context: HolderContext
    let startedAt: Duration
    let space: LastSpace

    private static let patience: Duration = .milliseconds(400)

    func answer(_ question: Question) async throws -> [UInt8]? {
        let request = try OpenRequest.parse(question.request, as: .announceRequest)
        // Whatever the time by the other's clock is: that it differs is what the answer tells.
        try request.context.checkAddressee(context.keys.id, question: question)
        let missedAfter = try request.missedAfter
        if let sender = question.sender {
            context.lanes.heard(sender)
            context.quotaGroups.heard(from: sender)
        }
        // A question that somebody repeats later must not pass for a sign of life. That it cannot be written down is no reason to stay silent.
        if let sender = question.sender, sender != context.keys.id,
            (try? context.router.requireFresh(request.context, in: question)) != nil
        {
            try? context.absences.heard(sender, within: missedAfter, at: context.time.now)
        }
        let found = try await measureSoon(for: question.sender)
        return Announcement(
            node: context.keys.id, time: context.time.now, agreementKey: context.keys.agreementKey,
            version: context.settings.profile.version, label: context.settings.label,
            capacityBytes: context.settings.capacityBytes, freeBytes: found.freeBytes,
            uptime: context.time.uptime - startedAt,
            notice: question.sender.flatMap { context.notice(to: $0, found.usage) }
        ).signed(by: context.keys.identity, request: SHA256.hash(question.request))
    }

    private func measureSoon(for member: NodeID?) async throws -> LastSpace.Measurement {
        guard let last = space.last else { return try await measure(for: member) }
        if space.begin() {
            let fresh = Promise<LastSpace.Measurement>()
            // A call that waits for a disk cannot be cancelled, so it ends by itself.
            Task {
                defer { space.end() }
                do { fresh.fulfil(.success(try await measure(for: member))) } catch { fresh.fulfil(.failure(error)) }
            }
            if let found = try await context.time.limit(Self.patience, { try await fresh.value() }) { return found }
        }
        let left = member.map { context.grantLeft(to: $0, last.usage) } ?? .max
        return LastSpace.Measurement(usage: last.usage, freeBytes: max(0, min(last.freeBytes, left)))
    }

    /// Each member hears what is left for itself.
    private func measure(for member: NodeID?) async throws -> LastSpace.Measurement {
        let usage = try await context.index.usageByMember()
        if let member {
            let tag = context.keys.memberTag(member)
            if usage[tag] != nil { context.members.note(member, as: tag) }
        }
        let room = try await context.room(for: member, usage)
        space.keep(LastSpace.Measurement(usage: usage, freeBytes: room.forAll))
        return LastSpace.Measurement(usage: usage, freeBytes: room.forMember)
    }
}

/// The last measurement of a holder's free space, and how many are under way.
final class LastSpace: Sendable {
    struct Measurement: Sendable {
        let usage: [[UInt8]: MemberUsage]
        let freeBytes: Int64
    }

    private let state = Mutex<(last: Measurement?, running: Int)>((nil, 0))
    /// A disk that hangs must not collect tasks without end.
    private static let runningMax = 16

    var last: Measurement? { state.withLock { $0.last } }
    func keep(_ measurement: Measurement) { state.withLock { $0.last = measurement } }

    func begin() -> Bool {
        state.withLock { state in
            guard state.running < Self.runningMax else { return false }
            state.running += 1
            return true
        }
    }

    func end() { state.withLock { $0.running -= 1 } }
}
