import QuloudCore
import QuloudOwner
import QuloudRuntime
import QuloudServices

/// Erases the old words that automatic updates leave in an index. It needs no holder, so it works while updates fail.
struct IndexEraser {
    enum Plan {
        case nothing
        case erase(uptime: Duration)
    }

    let owner: OwnerService
    let indexes: any TextIndexes
    /// By vault. Opening an index to find out would wake the disk.
    var plans: [String: Plan] = [:]

    private var time: any TimeSource { owner.context.time }

    mutating func noteUpdate(of vault: String) {
        if case .nothing = plans[vault] { plans[vault] = nil }
    }

    mutating func eraseIfDue(_ vault: String) async {
        do {
            if plans[vault] == nil { plans[vault] = try await plan(for: vault) }
            guard case .erase(let due) = plans[vault], due <= time.uptime, await !owner.background.isHeld() else {
                return
            }
            try await erase(vault)
            plans[vault] = .nothing
        } catch {
            plans[vault] = .erase(uptime: time.uptime + IndexFollower.retryDelay)
            owner.logger.tellFailure(
                of: "indexing", error, saying: "could not erase old words from the index of vault \(vault)")
        }
    }

    private func plan(for vault: String) async throws -> Plan {
        guard let name = try await indexes.ownName(of: vault) else { return .nothing }
        let now = time.now
        let untilHour = owner.context.settings.dailyHour?.time(untilNextAfter: now)
        let delay = try await indexes.open(name).closing {
            try await Indexer($0).erasureDelay(at: now, untilAwake: untilHour)
        }
        return delay.map { .erase(uptime: time.uptime + $0) } ?? .nothing
    }

    private func erase(_ vault: String) async throws {
        guard let name = try await indexes.ownName(of: vault) else { return }
        try await indexes.exclusively(willWait: {}) { [indexes, time] in
            try await indexes.open(name).closing { index in
                let indexer = Indexer(index)
                // `vault index` may have done it meanwhile.
                guard try await indexer.erasureDelay(at: time.now) != nil else { return }
                try await indexer.eraseOldWords(at: time.now, atMostEvery: .zero)
            }
        }
    }
}
