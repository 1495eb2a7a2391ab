import QuloudCore
import QuloudCrypto
import QuloudOwner
import QuloudRuntime

/// Gives trustees the deeds that the custody log tells of, and hears who came to them for a key.
package struct GiveDeeds: Sendable {
    private let context: OwnerContext

    package init(_ context: OwnerContext) { self.context = context }

    /// Has nodes hold the key to a vault together: with a secret that nobody has seen yet, so that who had the one before learns no more.
    /// It counts once the custody log says so: what comes back is to be proposed.
    /// - Throws: `TrustError`, `VaultError.unknown`.
    package func newTrust(
        of vault: String, to trustees: [NodeID], needed: Int, as owner: String
    ) async throws -> TrustRecord {
        try Self.check(trustees, needed: needed)
        guard let current = try await context.vaults.all().current(vault), vault != KeyRing.nameless else {
            throw VaultError.unknown(vault)
        }
        let epoch = try await context.vaults.beginShare()
        return TrustRecord(
            vault: vault, owner: owner, epoch: epoch.id, vaultEpoch: current.id, needed: needed, trustees: trustees)
    }

    package static func check(_ trustees: [NodeID], needed: Int) throws(TrustError) {
        guard 1...ThresholdKey.totalMax ~= trustees.count, 1...trustees.count ~= needed,
            Set(trustees).count == trustees.count
        else { throw .badNumbers }
    }

    /// Asks nodes whether they act as trustees, and changes nothing there: it withdraws the deed of a vault that cannot
    /// exist, which holders of every version answer.
    package func probe(_ nodes: [NodeID], as owner: String) async throws -> [DeedHeld] {
        try await withdraw(KeyRing.nameless, of: owner, from: Set(nodes))
    }

    /// The vault has other keys since: whoever had the key to it is to ask again.
    package func isOutdated(_ record: TrustRecord) async throws -> Bool {
        try await context.vaults.all().current(record.vault)?.id != record.vaultEpoch
    }

    private func deed(_ state: TrustState) async throws -> (deed: Deed, bytes: [UInt8], parts: [SecretBytes]) {
        let epoch = try await context.vaults.epoch(state.record.epoch)
        let (trust, parts) = try VaultTrust.make(state.record, epoch, by: context.keys)
        let policy = try await jobPolicy(of: state.record.vault)
        let deed = Deed(trust, state.entitlements, jobPolicy: policy, by: context.keys.contact)
        return (deed, deed.signed(by: context.keys.contact), parts)
    }

    /// Empty for a vault without jobs.
    func jobPolicy(of vault: String) async throws -> [UInt8] {
        try await context.catalog.extensionRecords(ExtensionRecord.jobPolicy)[vault]?.content ?? []
    }

    package func trust(_ state: TrustState) async throws -> VaultTrust { try await deed(state).deed.trust }

    /// Identifies the deed, in hexadecimal.
    package func hash(of state: TrustState) async throws -> String { SHA256.hash(try await deed(state).bytes).hex }

    /// What the log says of the deed.
    package func fact(of state: TrustState) async throws -> CustodyFact {
        .deedSigned(vault: state.record.vault, SHA256.hash(try await deed(state).bytes))
    }

    /// What the log is to say before trustees take the deed; `nil` when it says so.
    package func unlogged(_ state: TrustState) async throws -> CustodyFact? {
        let fact = try await fact(of: state)
        let last = try await context.catalog.lastLeaf(of: .deedSigned, about: state.record.vault)
        return try last?.entry().fact == fact ? nil : fact
    }

    /// Returns what those said who answered.
    package func run(_ state: TrustState) async throws -> [DeedHeld] {
        let (_, bytes, parts) = try await deed(state)
        let book = try await context.catalog.custody()
        guard let leaf = try await context.catalog.lastLeaf(of: .deedSigned, about: state.record.vault),
            let proof = try await CustodyProof(of: leaf.index, in: context.catalog, book)
        else { return [] }
        let place = DeedProof(entry: leaf.bytes, index: leaf.index, note: book.checkpoint, hashes: proof.hashes)
        return try await withThrowingTaskGroup(of: DeedHeld?.self) { group in
            for (index, (node, part)) in zip(state.record.trustees, parts).enumerated() {
                let sealed = try HPKE.seal(
                    part, to: X25519.key(of: node.value),
                    info: DeedPut.Content.info(bytes, place: UInt8(index + 1)))
                let content = DeedPut.Content(deed: bytes, proof: place, part: sealed)
                group.addTask { try await put(content, state.record.vault, of: state.record.owner, at: node) }
            }
            return try await group.reduce(into: []) { if let answer = $1 { $0.append(answer) } }
        }
    }

    /// Has nodes forget what they have of a vault's key. Returns those that did.
    package func takeBack(_ record: TrustRecord, from nodes: Set<NodeID>) async throws -> Set<NodeID> {
        Set(try await withdraw(record.vault, of: record.owner, from: nodes).map(\.node))
    }

    private func withdraw(_ vault: String, of owner: String, from nodes: Set<NodeID>) async throws -> [DeedHeld] {
        try await withThrowingTaskGroup(of: DeedHeld?.self) { group in
            for node in nodes.sorted() { group.addTask { try await put(nil, vault, of: owner, at: node) } }
            return try await group.reduce(into: []) { if let answer = $1 { $0.append(answer) } }
        }
    }

    /// `nil` when it does not answer.
    private func put(
        _ content: DeedPut.Content?, _ vault: String, of name: String, at node: NodeID
    ) async throws -> DeedHeld? {
        let keys = context.keys.contact
        return try await context.peers.answer(from: node, .trust, timeout: context.settings.placement.headPatience) {
            let request = DeedPut(context: $0, owner: keys.card(of: name).card, vault: vault, content: content)
            return SentRequest.checked(request.signed(by: keys), by: DeedPut.verified)
        } accept: {
            try? DeedHeld.verified(Array($0), from: node, request: $1)
        }
    }
}

extension KeyCase {
    /// Who is to have the entitlement from now on, if whoever has it says so of this very one.
    package func successor(of entitlement: Entitlement, in trust: VaultTrust) -> ContactCard? {
        guard entitlement.isTransferable, let request = try? KeyRequest.verified(handover),
            let handed = request.handover, request.person.signingKey == entitlement.key,
            handed == KeyRequest.Handover(of: entitlement, to: handed.successor),
            request.owner == trust.owner.signingKey, request.vault == trust.vault
        else { return nil }
        return handed.successor
    }
}

package enum TrustError: Error, Sendable, Equatable {
    case badNumbers
    /// Nobody who answered has a key for this person.
    case notEntitled
}

extension TrustError: ExplainedError {
    package var failure: Failure {
        switch self {
        case .badNumbers:
            Failure(
                .usage,
                "a vault needs 1 to \(ThresholdKey.totalMax) different trustees, and --need must be between "
                    + "1 and their number",
                hint: "name each trustee once; `quloud friends` lists the members")
        case .notEntitled:
            Failure(
                .notFound, "no online trustee has a key to that vault for you",
                hint: "if you are entitled, check with `quloud friends` that the trustees are online; otherwise send "
                    + "the card from `quloud contact` to the vault's owner, who runs `quloud vault entitle`")
        }
    }
}
