import QuloudCore
import QuloudCrypto
import QuloudHolder
import QuloudSharing
import Synchronization

/// A trustee's part in jobs: it appraises workers, and keeps a record of each release for the vault's owner.
package final class JobTrustee: Sendable {
    private struct Challenge {
        let worker: Bytes32
        let issued: Duration
        /// The evidence that used it up, and the answer, for a worker that did not get that.
        var use: (evidence: Bytes32, answer: JobAnswer)?
    }

    private struct Kept: WireValue {
        var release: JobRelease
        var isCollected = false

        init(_ release: JobRelease) { self.release = release }
        init(from reader: inout WireReader) throws { (release, isCollected) = (try reader.value(), try reader.flag()) }

        func write(to writer: inout WireWriter) {
            writer.put(value: release)
            writer.put(isCollected)
        }
    }

    private let keys: NodeKeys
    private let trustee: Trustee
    private let time: any TimeSource
    private let entropy: any Entropy
    /// In memory only: a restart ends them all.
    private let challenges = Mutex<[Bytes32: Challenge]>([:])
    /// By the digests of their orders.
    private let releases: SealedRecords<Kept>

    private static let challengeLife: Duration = .seconds(300)
    private static let challengesMax = 16
    /// For each vault. A release that cannot be recorded is refused.
    static let uncollectedMax = 4096

    package init(
        _ keys: NodeKeys, _ trustee: Trustee, releases: any DeedStore, time: any TimeSource, entropy: any Entropy,
        note: @escaping @Sendable (Note) -> Void
    ) {
        (self.keys, self.trustee, self.time, self.entropy) = (keys, trustee, time, entropy)
        self.releases = SealedRecords(keys, over: releases, note: note)
    }

    /// nil for a step that is not a trustee's.
    func answer(_ step: JobStep, from sender: ContactCard, under locks: HoldingLocks) async throws -> JobAnswer? {
        do {
            switch step {
            case .terms(let vault, let owner, let asks):
                if asks, let owner {
                    try await trustee.request(vault, of: owner, by: sender.signingKey, at: time.now, under: locks)
                }
                return .terms(try await offers(for: sender, vault, owner))
            case .challenge: return .nonce(try await challenge(sender))
            case .release(let order, let evidence):
                let answer = try await trustee.deciding(on: order.value.vault, of: order.value.owner, under: locks) {
                    try await release(order, evidence, to: sender, under: $0)
                }
                return answer ?? .refused(JobError(.workerNotApproved, "this trustee has no deed for the vault"))
            case .report(let order, let end): return try await note(end, of: order, from: sender)
            case .collect(let vault, let received):
                return .releases(try await collect(vault, of: sender, after: received))
            default: return nil
            }
        } catch let error as JobError {
            return .refused(error)
        }
    }

    private func offers(for person: ContactCard, _ vault: String, _ owner: Bytes32?) async throws -> [TermsOffer] {
        let offers = try await trustee.all().sorted { $0.key < $1.key }.compactMap { _, held -> TermsOffer? in
            let trust = held.deed.trust
            guard let proof = held.proof, vault.isEmpty || vault == trust.vault,
                owner ?? trust.owner.signingKey == trust.owner.signingKey
            else { return nil }
            do {
                let state = try ReleaseRule.entitlement(of: person, in: held.deed).map {
                    held.state(of: $0, at: time.now)
                }
                return TermsOffer(
                    terms: JobTerms(deed: held.bytes, proof: proof),
                    refusal: ReleaseRule.refusal(state ?? .ready, now: time.now))
            } catch {
                return nil
            }
        }
        return Array(offers.prefix(JobAnswer.offersMax))
    }

    /// Only approved workers get one, and each pushes out only its own.
    private func challenge(_ sender: ContactCard) async throws -> Bytes32 {
        let (worker, nonce, now) = (sender.signingKey, entropy.bytes32(), time.uptime)
        let policies = try await trustee.all().values.compactMap { try? JobPolicy(of: $0.deed) }
        guard policies.contains(where: { $0.workers.contains { $0.key == worker } }) else {
            throw JobError(.workerNotApproved, "no policy at this trustee approves the worker")
        }
        challenges.withLock { all in
            all = all.filter { now - $0.value.issued < Self.challengeLife }
            let own = all.filter { $0.value.worker == worker }.sorted { $0.value.issued > $1.value.issued }
            for old in own.dropFirst(Self.challengesMax - 1) { all[old.key] = nil }
            all[nonce] = Challenge(worker: worker, issued: now)
        }
        return nonce
    }

    private func release(
        _ signed: Signed<JobOrder>, _ evidence: JobEvidence, to sender: ContactCard, under held: HeldDeed
    ) async throws -> JobAnswer {
        let (order, now, digest) = (signed.value, time.now, evidence.digest)
        let worker = try ReleaseRule.check(signed, evidence, from: sender, under: held, now: now)
        let found = challenges.withLock { all in
            evidence.nonces.compactMap { nonce in all[nonce].map { (nonce, $0) } }.first
        }
        if let use = found?.1.use, use.evidence == digest { return use.answer }
        guard let (nonce, challenge) = found, challenge.use == nil, challenge.worker == worker.key,
            time.uptime - challenge.issued < Self.challengeLife
        else { throw JobError(.nonceMismatch, "the evidence has no current, unused nonce of this trustee") }
        let grant = Signed(
            JobGrant(trustee: keys.id, order: order.digest, evidence: digest, jobKey: evidence.jobKey, at: now),
            by: keys)
        let answer = JobAnswer.contribution(
            try held.contribution(of: keys.id, to: evidence.jobKey, request: digest, entropy), grant)
        // Recorded before anything is given.
        try await releases.change { all in
            guard all[order.digest] == nil else {
                throw JobError(.orderReplayed, "the key was already released for this order")
            }
            guard
                all.values.count(where: { !$0.isCollected && $0.release.isOf(order.vault, order.owner) })
                    < Self.uncollectedMax
            else {
                throw JobError(.limitExceeded, "the vault's owner has to collect the records of earlier jobs first")
            }
            return [
                order.digest: Kept(
                    JobRelease(order: signed, worker: worker, evidence: evidence, grant: grant, end: nil))
            ]
        }
        challenges.withLock { $0[nonce]?.use = (digest, answer) }
        return answer
    }

    /// The first report counts.
    private func note(_ end: JobEnd, of order: Bytes32, from sender: ContactCard) async throws -> JobAnswer {
        var answer = JobAnswer.unknown
        try await releases.change { all in
            guard var release = all[order]?.release, release.worker.key == sender.signingKey else { return [:] }
            answer = .accepted
            guard release.end == nil else { return [:] }
            release.end = end
            return [order: Kept(release)]
        }
        return answer
    }

    private func collect(_ vault: String, of owner: ContactCard, after received: [Bytes32]) async throws -> [JobRelease]
    {
        // Until then the order could be replayed, or its worker could still report.
        let over = time.now.advanced(by: .zero - JobOrder.validity)
        let all = try await releases.change { all in
            var changes: [Bytes32: Kept?] = [:]
            for (name, var kept) in all where kept.release.isOf(vault, owner.signingKey) {
                if kept.isCollected, kept.release.order.value.expires < over {
                    changes.updateValue(nil, forKey: name)
                } else if !kept.isCollected, !received.isEmpty, received.contains(kept.release.digest) {
                    kept.isCollected = true
                    changes[name] = kept
                }
            }
            return changes
        }
        var room = Limits.messageSizeMax / 2
        let waiting = all.values.filter { !$0.isCollected && $0.release.isOf(vault, owner.signingKey) }.map(\.release)
        return waiting.sorted { $0.grant.value.at < $1.grant.value.at }.prefix(JobStep.pageMax).prefix { release in
            room -= release.encoded.count
            return room >= 0
        }.map(\.self)
    }
}

extension JobRelease {
    func isOf(_ vault: String, _ owner: Bytes32) -> Bool { order.value.vault == vault && order.value.owner == owner }
}
