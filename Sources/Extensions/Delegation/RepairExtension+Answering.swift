import QuloudCore
import QuloudHolder
import QuloudMembership
import QuloudRuntime

extension RepairExtension {
    func answer(_ question: Question, at context: HolderContext) async throws -> [UInt8]? {
        let request = try RepairRequest.parse(question.request)
        let (token, now) = (request.token, context.time.now)
        guard let sender = question.sender else { throw MessageError.badSignature }
        try context.router.admit(request.context, in: question, from: sender.value)
        var facts = TokenRule.Facts(node: context.keys.id, sender: sender, now: now)
        facts.isRevoked = try await revoked.contains(token.id)
        facts.isOwnerKnown = try await knows(token.owner, askedBy: sender, at: context)
        var response: RepairResponse
        do {
            if let refusal = TokenRule.refusal(of: request.action, under: token, facts) { throw refusal }
            response = try await perform(request, from: sender, isLocal: question.isLocal, at: context)
        } catch let refusal as RepairRefusal {
            let name = friends.name(of: sender) ?? "node \(sender.short)"
            context.note(Note(.delegateRefused, subject: name, "refused a repair request: \(refusal.text)"))
            response = .refused(refusal)
        }
        return context.signed(response, to: question)
    }

    private func knows(_ owner: NodeID, askedBy sender: NodeID, at context: HolderContext) async throws -> Bool {
        if let roster = friends.roster, !roster.members.isEmpty {
            return owner == roster.host || roster.members.contains { $0.node == owner && $0.roles.contains(.own) }
        }
        // A sender without a quota has nothing to gain from an invented owner.
        if owner == sender || context.grant(of: sender) == nil || context.grants.all[owner] != nil { return true }
        return try await context.index.usageByMember()[context.keys.memberTag(owner)] != nil
    }

    private func perform(
        _ request: RepairRequest, from sender: NodeID, isLocal: Bool, at context: HolderContext
    ) async throws -> RepairResponse {
        let token = request.token
        let desk = RepairDesk(context, token: token, isLocal: isLocal)
        func tokens() async throws -> HeldTokens {
            guard let delegate else { throw RepairRefusal.notDelegate }
            await delegate.heard(token.id, at: context.time.uptime)
            return delegate.tokens
        }
        switch request.action {
        case .probe: return try await desk.probe()
        case .check(let permits, let reads): return try await desk.check(permits, reads: reads)
        case .fetch(let permit): return try await desk.fetch(permit)
        case .store(let permit, let offset, let bytes, let head):
            return try await desk.store(permit, part: bytes, at: offset, head: head, among: incoming)
        case .offer(let head):
            return .marks(try await tokens().accept(token, head: head, bySection: false, now: context.time.now).all)
        case .offerBySection(let head):
            return .marks(try await tokens().accept(token, head: head, bySection: true, now: context.time.now).summary)
        case .readSection(let number): return .marks(try await tokens().held(token.id)?.marks.sections[number] ?? [])
        case .readPage(let number):
            return .page(try await tokens().page(number, of: token.id) ?? RepairPage(number, []))
        case .writePage(let page, let seen):
            let limit = context.grant(of: token.owner) ?? context.settings.capacityBytes
            try await tokens().write(page, seen: seen, of: token.id, bytesMax: limit)
            return .done
        case .revoke:
            try await revoked.add(token, from: sender, now: context.time.now)
            try await delegate?.tokens.end(token.id, as: .revoked)
            return .done
        case .other: throw RepairRefusal.beyondRights
        }
    }
}
