import QuloudCore

/// One turn at a holder's admission check, which every new chunk passes.
///
/// A turn measures the store once, applies `AdmissionRule` to each chunk, and deletes expired chunks if only space is
/// in the way. The space of an admitted chunk stays promised until the caller redeems `promises`, which it does once
/// the chunk is in the index or abandoned. Turns do not overlap, so each knows the promises of all earlier ones.
struct Admission {
    private let context: HolderContext
    private let earlier: [NodeID: Int64]
    private var space: StoreSpace?
    private var usage: [[UInt8]: MemberUsage]
    private var promises: [NodeID: Int64] = [:]

    /// Freeing space waits for holdings' locks and for open packs, so the caller must have neither.
    static func turn<Value>(
        in context: HolderContext, _ body: (inout Admission) async throws -> Value
    ) async throws -> (value: Value, promises: [NodeID: Int64]) {
        try await context.promised.turn.lock()
        defer { context.promised.turn.unlock() }
        var admission = try await Admission(context)
        let value = try await body(&admission)
        context.promised.promise(admission.promises)
        return (value, admission.promises)
    }

    private init(_ context: HolderContext) async throws {
        self.context = context
        // The promises first: what becomes a holding in between is counted twice rather than not at all.
        earlier = context.promised.bytes
        space = try await context.space(wakesDisk: true)
        if let balance = space?.balance, balance < HolderContext.scarceSpace, await context.emptyTrashEarly() {
            space = try await context.space(wakesDisk: true)
        }
        usage = try await context.index.usageByMember()
    }

    /// - Parameter others: the holdings of the same chunk for other owners.
    mutating func decide(
        size: Int, for member: NodeID, from source: AdmissionRule.Source, beside others: [Holding]
    ) async throws -> AdmissionRule.Decision {
        var decision = AdmissionRule.decide(size: size, from: source, facts(for: member, beside: others))
        if case .refuse(.full) = decision {
            try await deleteExpired(toFit: size, of: member, from: source)
            decision = AdmissionRule.decide(size: size, from: source, facts(for: member, beside: others))
        }
        if case .refuse(.full(let limit)) = decision { context.owners.note(limit: limit, of: member) }
        guard decision == .admit else { return decision }
        let bytes = PromisedRoom.bytes(for: size)
        promises[member, default: 0] += bytes
        space?.free(-bytes)
        return decision
    }

    private func facts(for member: NodeID, beside others: [Holding]) -> AdmissionRule.Facts {
        var facts = AdmissionRule.Facts(space: space)
        facts.isLeaving = context.departure.end != nil
        facts.quotaLeft = quotaLeft(of: member)
        facts.promised = earlier.values.reduce(0, +)
        facts.promisedToMember = bytes(in: earlier, ofGroupOf: member)
        guard !others.isEmpty else { return facts }
        let tags = context.quotaTags(of: member)
        facts.otherClaims = others.count
        facts.memberClaims = others.count { $0.memberTag.map(tags.contains) == true }
        return facts
    }

    private func quotaLeft(of member: NodeID) -> Int64 {
        context.grantLeft(to: member, usage) - bytes(in: promises, ofGroupOf: member)
    }

    private func bytes(in promises: [NodeID: Int64], ofGroupOf member: NodeID) -> Int64 {
        context.quotaGroups.group(of: member).reduce(0) { $0 + promises[$1, default: 0] }
    }

    /// A member's quota is made up from its own expired chunks, and a member beyond its quota displaces nobody.
    private mutating func deleteExpired(
        toFit size: Int, of member: NodeID, from source: AdmissionRule.Source
    ) async throws {
        let leases = ExpireLeases(context)
        var shortfall = AdmissionRule.quotaShortfall(for: size, from: source, quotaLeft: quotaLeft(of: member))
        for tag in context.quotaTags(of: member) {
            let freed = try await leases.reclaim(shortfall, of: tag)
            guard freed > 0 else { continue }
            space?.free(freed)
            shortfall -= freed
            usage = try await context.index.usageByMember()
            break
        }
        guard shortfall <= 0, let balance = space?.balance else { return }
        let freed = try await leases.reclaim(AdmissionRule.needed(for: size) - balance, of: nil)
        space?.free(freed)
    }
}
