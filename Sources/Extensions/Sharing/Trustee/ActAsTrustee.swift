import QuloudCore
import QuloudCrypto
import QuloudHolder
import QuloudRuntime

/// Keeps parts of the keys to others' vaults, and gives them to whom their owners named, on their terms. What a node does by itself here, as many as are
/// needed have to do before anybody gets a key.
package struct ActAsTrustee: Sendable {
    let context: HolderContext
    /// `nil` for a node that is no trustee.
    let trustee: Trustee?

    package init(_ context: HolderContext, _ trustee: Trustee?) { (self.context, self.trustee) = (context, trustee) }

    package func answer(_ question: Question) async throws -> [UInt8]? {
        guard (try? WireReader(question.request, expecting: .deedPut)) != nil else {
            return try await give(question)
        }
        return try await keep(question)
    }

    // MARK: Deeds

    private func keep(_ question: Question) async throws -> [UInt8]? {
        let put = try DeedPut.verified(question.request)
        try context.router.admit(put.context, in: question, from: put.owner.signingKey)
        guard let trustee, let member = question.sender.map(context.keys.memberTag) else {
            return respond(.unwilling, [], to: question)
        }
        let name = HeldDeed.name(put.vault, of: put.owner.signingKey)
        return try await context.changes.changing([HoldingKey(name)]) {
            guard let content = put.content else {
                if try await trustee.all()[name] != nil { try await trustee.keep(nil, as: name) }
                return respond(.held, [], to: question)
            }
            let before = try await trustee.all()[name]?.cases ?? []
            let outcome = try await take(content, put, as: name, for: member, trustee)
            let cases = try await trustee.all()[name]?.cases ?? []
            // The new deed may have closed a case in which the part was given, and the owner may not know that yet.
            let closed = before.filter { $0.givenAt != nil && cases.of($0.entitlement) == nil }.map { one in
                var closed = KeyCase(entitlement: one.entitlement)
                closed.givenAt = one.givenAt
                return closed
            }
            return respond(outcome, Array((cases + closed).prefix(Deed.entitlementsMax)), to: question)
        }
    }

    private func take(
        _ content: DeedPut.Content, _ put: DeedPut, as name: Bytes32, for member: [UInt8], _ trustee: Trustee
    ) async throws -> DeedHeld.Outcome {
        let deed = try Deed.verified(content.deed)
        guard deed.trust.owner == put.owner, deed.trust.vault == put.vault else { throw MessageError.foreign }
        guard let checkpoint = content.proof.checkpoint(of: deed, content.deed) else { throw MessageError.foreign }
        let (all, index) = (try await trustee.all(), content.proof.index)
        // A log that is shorter than the one this node witnessed is an old state, or another log.
        let seen = try await witnessed(of: deed)
        guard seen.map({ checkpoint.size > $0.size || checkpoint == $0 }) ?? true,
            all[name].map({ $0.index <= index }) ?? true
        else {
            return .older
        }
        var proof = deed.isForJobs ? content.proof : nil
        if checkpoint == seen {
            proof = try proof?.cosigned(by: context.keys, for: deed.trust.headKey, at: context.time.now)
        }
        if var kept = all[name], kept.index == index, kept.bytes == content.deed {
            guard checkpoint == seen, kept.proof?.cosigners(among: [context.keys.id]) == [] else { return .held }
            kept.proof = proof
            try await trustee.keep(kept, as: name)
            return .held
        }
        guard let place = deed.trust.place(of: context.keys.id),
            let part = try? content.openPart(for: context.keys, at: place), deed.trust.key.has(part, at: place)
        else { return .wrongPart }
        let mayTakeMore = all.values.count { $0.member == member } < Limits.deedsPerMemberMax
        guard all[name] != nil || mayTakeMore else { return .full }
        var held = HeldDeed(
            deed: deed, bytes: content.deed, index: index, part: part, member: member,
            cases: all[name]?.cases(under: deed) ?? [])
        held.proof = proof
        try await trustee.keep(held, as: name)
        return .held
    }

    private func witnessed(of deed: Deed) async throws -> Checkpoint? {
        guard let seen = try await context.witnessing?.witnessed(deed.trust.headKey)?.latest else { return nil }
        return try Checkpoint.verified(SignedNote(parsing: seen), by: deed.trust.headKey)
    }

    private func respond(_ outcome: DeedHeld.Outcome, _ cases: [KeyCase], to question: Question) -> [UInt8] {
        DeedHeld(node: context.keys.id, time: context.time.now, outcome: outcome, cases: cases).signed(
            by: context.keys.identity, request: SHA256.hash(question.request))
    }

    // MARK: Keys

    private func give(_ question: Question) async throws -> [UInt8]? {
        let request = try KeyRequest.verified(question.request)
        try context.router.admit(request.context, in: question, from: request.person.signingKey)
        var offers: [KeyOffer] = []
        for (name, held) in try await trustee?.all() ?? [:] where request.means(held.deed.trust) {
            // A deed names nobody twice.
            guard offers.count < KeyOffer.countMax,
                let one = held.deed.keyEntitlement(of: request.person)
            else { continue }
            offers.append(try await offer(one.id, of: name, request, question) ?? .none(held, one))
        }
        return KeyAnswer(node: context.keys.id, time: context.time.now, offers: offers).signed(
            by: context.keys.identity, request: SHA256.hash(question.request))
    }

    /// What is said is written down before.
    private func offer(
        _ id: EntitlementID, of name: Bytes32, _ request: KeyRequest, _ question: Question
    ) async throws -> KeyOffer? {
        guard let trustee else { return nil }
        return try await context.changes.changing([HoldingKey(name)]) { () -> KeyOffer? in
            // The deed may have changed since.
            guard var held = try await trustee.all()[name],
                let entitlement = held.deed.keyEntitlement(of: request.person), entitlement.id == id
            else { return nil }
            let now = context.time.now
            var state = entitlement.state(held.cases, at: now)
            let before = held.cases
            if request.wish == .ask || request.wish == .take,
                state == .unasked || (state == .ready && held.cases.of(id) == nil)
            {
                held.cases.change(id) { $0.askedAt = now }
                state = entitlement.state(held.cases, at: now)
                context.note(
                    Note(
                        .keyAsked, subject: entitlement.name,
                        "\(entitlement.name) requested the key to another member's vault, for which this node is "
                            + "a trustee"))
            }
            if request.handover?.entitlement == id, entitlement.isTransferable {
                held.cases.change(id) { $0.handover = question.request }
            }
            var contribution: [UInt8] = []
            if request.wish == .take, state == .ready {
                contribution = try held.contribution(
                    of: context.keys.id, to: request.answerKey, request: SHA256.hash(question.request), context.entropy)
                held.cases.change(id) { $0.givenAt = now }
            }
            if held.cases != before { try await trustee.keep(held, as: name) }
            return KeyOffer(
                trust: held.deed.signedTrust, entitlement: entitlement, state: state, contribution: contribution)
        }
    }
}

extension DeedPut.Content {
    /// What this node's part is sealed for.
    static func info(_ deed: [UInt8], place: UInt8) -> [UInt8] {
        Array("quloud/v1/part".utf8) + SHA256.hash(deed).bytes + [place]
    }

    fileprivate func openPart(for keys: NodeKeys, at place: UInt8) throws(CryptoError) -> SecretBytes {
        try HPKE.open(part, with: X25519.KeyPair(of: keys.identity), info: Self.info(deed, place: place))
    }
}

extension Deed {
    /// A card that may only run jobs has no entitlement to the key.
    fileprivate func keyEntitlement(of person: ContactCard) -> Entitlement? {
        entitlements.first { $0.key == person.signingKey && !$0.isJobsOnly }
    }
}

extension KeyRequest {
    fileprivate func means(_ trust: VaultTrust) -> Bool {
        (owner ?? trust.owner.signingKey) == trust.owner.signingKey && (vault.isEmpty || vault == trust.vault)
    }
}

extension KeyOffer {
    /// The deed went meanwhile.
    fileprivate static func none(_ held: HeldDeed, _ entitlement: Entitlement) -> KeyOffer {
        KeyOffer(trust: held.deed.signedTrust, entitlement: entitlement, state: .unasked)
    }
}

extension [KeyCase] {
    func of(_ id: EntitlementID) -> KeyCase? { first { $0.entitlement == id } }

    mutating func change(_ id: EntitlementID, _ change: (inout KeyCase) -> Void) {
        let index = firstIndex { $0.entitlement == id } ?? endIndex
        if index == endIndex { append(KeyCase(entitlement: id)) }
        change(&self[index])
    }
}

extension Entitlement {
    func state(_ cases: [KeyCase], at now: Timestamp) -> KeyState {
        .of(self, since: cases.of(id).map { ($0.askedAt, $0.givenAt) }, now: now)
    }
}
