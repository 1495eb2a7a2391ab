import QuloudCore
import QuloudCrypto
import QuloudSharing

/// Decides whether a worker may have a vault's key for an order: pure.
enum ReleaseRule {
    /// Requires that the order is genuine and fits the deed, and returns its worker.
    static func worker(for signed: Signed<JobOrder>, under deed: Deed) throws(JobError) -> ApprovedWorker {
        let order = signed.value
        try signed.require(by: order.requester.signingKey, "the order is not signed by its requester")
        guard order.owner == deed.trust.owner.signingKey, order.vault == deed.trust.vault else {
            throw JobError(
                .policyNotInLog, "the order is for another vault than the deed", expected: deed.trust.vault,
                found: order.vault)
        }
        _ = try entitlement(of: order.requester, in: deed)
        let policy = try JobPolicy(of: deed)
        let worker = try policy.worker(order.worker)
        try JobError.require(
            order.policy, is: policy.digest, or: .policyNotInLog, "the order names another policy than the deed")
        return worker
    }

    /// nil for the vault's owner, who needs none.
    static func entitlement(of person: ContactCard, in deed: Deed) throws(JobError) -> Entitlement? {
        guard person.signingKey != deed.trust.owner.signingKey else { return nil }
        guard let entitlement = deed.entitlements.first(where: { $0.key == person.signingKey }) else {
            throw JobError(.notEntitled, "\(person.name) is not entitled to vault \(deed.trust.vault)")
        }
        return entitlement
    }

    static func refusal(_ state: KeyState, now: Timestamp) -> JobError? {
        func wait(_ moment: Timestamp) -> String {
            let minutes = moment.since(now).wholeMilliseconds / 60_000 + 1
            return minutes <= 120 ? Wording.count(minutes, "minute") : Wording.count(minutes / 60 + 1, "hour")
        }
        return switch state {
        case .ready: nil
        case .over: JobError(.entitlementEnded, "the last day of the entitlement has passed")
        case .early(let start): JobError(.keyDelayed, "the entitlement starts within \(wait(start))")
        case .waits(let end): JobError(.keyDelayed, "the owner's time for a veto ends within \(wait(end))")
        case .unasked:
            JobError(
                .keyDelayed, "the entitlement has a delay, which starts with `quloud vault request` or the first job")
        }
    }

    static func requireCurrent(_ order: JobOrder, now: Timestamp) throws(JobError) {
        let left = order.expires.since(now)
        guard left > .zero, left <= JobOrder.validity + Limits.clockSkew else {
            throw JobError(.orderExpired, "the order has expired, or its requester's clock is wrong")
        }
    }

    /// Everything but the nonce and earlier releases, which the trustee remembers.
    static func check(
        _ order: Signed<JobOrder>, _ evidence: JobEvidence, from sender: ContactCard, under held: HeldDeed,
        now: Timestamp
    ) throws(JobError) -> ApprovedWorker {
        let worker = try worker(for: order, under: held.deed)
        guard sender.signingKey == worker.key else {
            throw JobError(.workerNotApproved, "the request is not from the worker that the order names")
        }
        try requireCurrent(order.value, now: now)
        if let entitlement = try entitlement(of: order.value.requester, in: held.deed),
            let refusal = refusal(held.state(of: entitlement, at: now), now: now)
        {
            throw refusal
        }
        try evidence.appraise(as: worker, for: order.value)
        return worker
    }
}
