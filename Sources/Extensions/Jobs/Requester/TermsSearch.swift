import QuloudCore
import QuloudCrypto
import QuloudSharing

/// Finds the deeds under which a person may run jobs.
struct TermsSearch: Sendable {
    struct Found: Sendable {
        let terms: VerifiedTerms
        /// What keeps enough trustees from releasing the key now.
        let refusal: JobError?
    }

    let line: any JobLine
    /// Every node that may be a trustee.
    let nodes: [NodeID]

    /// The newest terms of each vault.
    /// - Parameters:
    ///   - vault: empty for any.
    ///   - owner: the text of a card, or a name; nil for any.
    func look(_ vault: String, of owner: String?) async throws -> (found: [Found], silent: Int) {
        let card = owner.flatMap { try? ContactCard(text: $0) }
        let answers = try await line.ask(nodes, .terms(vault: vault, owner: card?.signingKey, asks: false)) {
            !vault.isEmpty && Self.best(in: $0).contains { $0.refusal?.name != .trusteesAway }
        }
        let found = Self.best(in: answers).filter { one in
            let trust = one.terms.trust
            let isOwners =
                card.map { $0.signingKey == trust.owner.signingKey } ?? (owner ?? trust.owner.name == trust.owner.name)
            return isOwners && (vault.isEmpty || vault == trust.vault)
        }
        return (found, nodes.count - answers.count)
    }

    /// The terms of one vault. Starts the delay of the entitlement, if it has one.
    func request(_ vault: String, of owner: String?) async throws -> Found {
        let (found, silent) = try await look(vault, of: owner)
        guard let first = found.first else {
            if let owner, (try? ContactCard(text: owner)) == nil, let other = try await look(vault, of: nil).found.first
            {
                throw Failure(
                    .notFound, "the owner of vault \(vault) is called \(other.terms.trust.owner.name), not \(owner)",
                    hint: "give --of a file with the owner's card from `quloud contact`")
            }
            // A silent member may be the trustee.
            guard silent == 0 else {
                throw JobError(
                    .trusteesAway,
                    "no member that answered lets you run jobs on vault \(vault); \(Wording.count(silent, "member")) did not "
                        + "answer, so either the trustees are offline or you are not entitled")
            }
            throw JobError(.notEntitled, "no trustee lets you run jobs on vault \(vault)")
        }
        guard found.count == 1 else {
            let owners = found.map {
                "\($0.terms.trust.owner.name) (\($0.terms.trust.owner.words.joined(separator: " ")))"
            }
            throw Failure(
                .usage, "several owners have a vault named \(vault): \(owners.joined(separator: "; "))",
                hint: "choose one with `--of FILE`, where FILE contains that owner's card from `quloud contact`")
        }
        guard first.refusal?.name == .keyDelayed else { return first }
        let trust = first.terms.trust
        let answers = try await line.ask(
            trust.trustees, .terms(vault: vault, owner: trust.owner.signingKey, asks: true))
        return Self.best(in: answers).first { $0.terms.trust.owner == trust.owner && $0.terms.trust.vault == vault }
            ?? first
    }

    private static func best(in answers: [NodeID: JobAnswer]) -> [Found] {
        var byVault: [[UInt8]: [NodeID: Found]] = [:]
        for case (let node, .terms(let offers)) in answers {
            for offer in offers {
                guard let terms = try? offer.terms.verified(), terms.trust.trustees.contains(node) else { continue }
                let name = terms.trust.owner.signingKey.bytes + Array(terms.trust.vault.utf8)
                byVault[name, default: [:]][node] = Found(terms: terms, refusal: offer.refusal)
            }
        }
        return byVault.sorted { $0.key.lexicographicallyPrecedes($1.key) }.compactMap { _, offers in
            let all = offers.sorted { $0.key < $1.key }.map(\.value)
            let newest = all.map(\.terms).max {
                ($0.terms.proof.index, $0.cosigners.count) < ($1.terms.proof.index, $1.cosigners.count)
            }
            guard let newest else { return nil }
            let willing = all.count { $0.refusal == nil }
            let away = JobError(
                .trusteesAway, "too few trustees answered", expected: "\(newest.trust.needed)", found: "\(willing)")
            return Found(
                terms: newest, refusal: willing >= newest.trust.needed ? nil : all.compactMap(\.refusal).first ?? away)
        }
    }
}
