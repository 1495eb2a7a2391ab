import QuloudCore
import QuloudOwner
import QuloudServices
import QuloudTestKit

/// The four things that must hold in every case.
extension DestinationWorld {
    /// The operation ends in time, and its error is true.
    func check(_ outcome: Outcome) async {
        guard !outcome.isLate else {
            return fail(.deadline, "no end and no progress for \(deadline.components.seconds) s: \(outcome.text)")
        }
        let succeeds = expectation.succeeds(cell.job, isAlone: healthy == nil)
        guard let failure = outcome.failure else {
            if succeeds == false { fail(.truth, "it reports success: \(outcome.text)") }
            return
        }
        guard succeeds != true else { return fail(healthy == nil ? .truth : .healthy, "it fails: \(outcome.text)") }
        if let flaw = flaw(in: outcome.text) { fail(.truth, "the error \(flaw): \(outcome.text)") }
        await checkCommands(in: failure.hint ?? "")
        if failure.hint == nil { fail(.truth, "the error has no hint: \(outcome.text)") }
    }

    /// The healthy destination has got what the operation owes it.
    func checkHealthy(after outcome: Outcome, since start: Duration, of owner: DestinationOwner) async throws {
        guard let healthy else { return }
        let catalog = owner.service.context.catalog
        switch cell.job {
        case .backup, .repair:
            guard let wait = healthy.faults.firstCommit.value.map({ $0 - start }) else {
                return fail(.healthy, "nothing was written to it")
            }
            if wait > DestinationDeadline.healthyWrite { fail(.healthy, "it waited \(wait.components.seconds) s") }
        case .audit:
            let replicas = try await catalog.replicas(after: nil, on: healthy.id, limit: .max)
            let moment = stage.clock.now.advanced(by: start - stage.clock.uptime)
            if replicas.isEmpty || replicas.contains(where: { $0.provenAt < moment }) {
                fail(.healthy, "its replicas were not proved")
            }
        // Nothing is released while the only peer has a head that needs it.
        case .prune where !cell.route.isStore && healthy.route.isStore && outcome.failure != nil: break
        case .prune:
            let pending = try await catalog.pendingReleases()[healthy.id]?.copies ?? 0
            let trashed = try await owner.index(of: healthy)?.usage().trashedChunks ?? 0
            if pending > 0 || trashed == 0 {
                fail(.healthy, "it has released \(trashed) replicas, and keeps \(pending)")
            }
        // These compare bytes.
        case .restore, .recovery: break
        }
    }

    /// Status comes to name the destination and the cause, and says what ends it.
    func checkStatus(of owner: DestinationOwner) async throws {
        var problem: String?
        let status = try await poll(owner, atMost: DestinationDeadline.status) { status in
            problem = statusProblem(status)
            return problem == nil
        }
        // A prune's world wants one replica, so a repair may release the stranger's. Its trouble then no longer matters.
        if cell.route == .stranger, cell.job == .prune, healthy?.route.isStore == false,
            try await owner.service.context.catalog.replicas(after: nil, on: subject.id, limit: 1).isEmpty
        {
            problem = nil
        }
        if let problem { fail(.truth, "status \(problem): \(Self.text(of: status.findings))") }
        for finding in status.findings { await checkCommands(in: finding.hint) }
        let blame = status.findings.filter { $0.about == healthy?.name && isAlarm($0) }
        if !blame.isEmpty { fail(.healthy, "status blames it: \(Self.text(of: blame))") }
    }

    /// Whether the alarms end, and the stores catch up, without any command.
    func awaitCalm(of owner: DestinationOwner) async throws -> Bool {
        func isCalm(_ status: StatusReport) -> Bool {
            let stores = status.owner?.stores ?? []
            let isBack = stores.allSatisfy { $0.state == .attached && $0.problem == nil && $0.isCurrent }
            return isBack && !status.findings.contains { isAlarm($0) || $0.name == .holderSilent }
        }
        let status = try await poll(owner, atMost: DestinationDeadline.recovery, until: isCalm)
        guard !isCalm(status) else { return true }
        let stores = (status.owner?.stores ?? []).map { "\($0.name) is \($0.state.rawValue)" }
        fail(.recovery, "status still says: \(stores) \(Self.text(of: status.findings))")
        return false
    }

    /// Does what the alarm about a store's damaged replicas asks for.
    func endDamageAlarms(of owner: DestinationOwner) async throws {
        for store in destinations where store.route.isStore {
            checkRecovered(await owner.audit(store.name, within: deadline))
        }
        let left = try await owner.status().findings.filter { $0.name == .ownStoreDamaged && $0.severity > .note }
        if !left.isEmpty { fail(.recovery, "an audit does not end the alarm: \(Self.text(of: left))") }
    }

    func checkRecovered(_ outcome: Outcome) {
        guard outcome.failure != nil || outcome.isLate else { return }
        fail(.recovery, "afterwards, an operation \(outcome.isLate ? "does not end" : "fails"): \(outcome.text)")
    }

    private func poll(
        _ owner: DestinationOwner, atMost limit: Duration, until isMet: (StatusReport) -> Bool
    ) async throws -> StatusReport {
        let end = stage.clock.uptime + limit
        var pause = Duration.seconds(5)
        while true {
            let asked = stage.clock.uptime
            let answer = try await stage.clock.limit(deadline) {
                try await withoutAwaitingCancellation { try await owner.status() }
            }
            guard let status = answer else { throw Failure(.failed, "status does not answer") }
            if isMet(status) || asked >= end { return status }
            try await stage.clock.sleep(for: min(pause, end - asked))
            pause = min(pause * 2, .seconds(120))
        }
    }

    private func isAlarm(_ finding: Finding) -> Bool {
        // The damage is what a repair was given to do.
        if finding.name == .ownStoreDamaged, cell.job == .repair { return false }
        // The first is true while all is well, and the second until the set's next backup.
        return finding.severity >= .attention && ![.strangersOnly, .backupFailed].contains(finding.name)
    }

    private func statusProblem(_ status: StatusReport) -> String? {
        // A disk that is unplugged is no finding until its `away_max`.
        if cell.route == .disk, cell.trouble == .state(.away) {
            let state = status.owner?.stores?.first { $0.name == subject.name }?.state
            return state == .unplugged ? nil : "does not call it unplugged"
        }
        let naming = status.findings.filter {
            ![.backupFailed, .ownStoreDamaged].contains($0.name) && $0.text.contains(subject.name)
        }
        guard let first = naming.first else { return "does not name it" }
        guard let finding = naming.first(where: { flaw(in: $0.text) == nil }) else { return flaw(in: first.text) }
        if finding.hint.isEmpty { return "has no hint" }
        let advice = "\(finding.text) \(finding.hint)".lowercased()
        if !expectation.remedy.isEmpty, !expectation.remedy.contains(where: advice.contains) {
            return "does not ask for the remedy (\(expectation.remedy.joined(separator: " or ")))"
        }
        // A peer may be off for a night, as long as nothing depends on it.
        let isUrgent = cell.route.isStore || healthy == nil
        return isUrgent && !status.findings.contains { isAlarm($0) || $0.name == .backupFailed }
            ? "raises no alarm" : nil
    }

    private func flaw(in text: String) -> String? {
        let text = text.lowercased()
        guard text.contains(subject.name) || !expectation.isNameKnown else { return "does not name it" }
        if let untrue = expectation.untrue.first(where: text.contains) { return "calls it \(untrue)" }
        return expectation.cause.contains(where: text.contains) ? nil : "lacks the cause (\(expectation.cause[0]))"
    }

    /// Collects the commands for the real parser, and checks that those which take a destination get this one.
    private func checkCommands(in hint: String) async {
        for command in hint.split(separator: "`", omittingEmptySubsequences: false).dropFirst()
        where command.hasPrefix("quloud ") || command.hasPrefix("sudo quloud ") {
            let line = String(command.trimmingPrefix("sudo "))
            result.update { $0.commands.insert(line) }
            let words = line.split(separator: " ").map(String.init)
            guard words.count > 3, ["friends", "stores"].contains(words[1]), words[3] != "NAME", let owner else {
                continue
            }
            let named = try? await owner.services.holders(called: words[3])
            let fits = (words[1] == "stores") == cell.route.isStore
            if named != [subject.id] || !fits { fail(.truth, "`\(line)` does not apply to it") }
        }
    }

    private static func text(of findings: [Finding]) -> String {
        findings.filter { $0.severity > .good }.map { "[\($0.severity)] \($0.text) (\($0.hint))" }
            .joined(separator: " | ")
    }
}
