import QuloudCore
import QuloudCrypto
import QuloudTestKit
import Testing

@testable import QuloudJobs
@testable import QuloudSharing

@Suite(.timeLimit(.minutes(10))) struct ReleaseTests {
    @Test func aReleaseNeedsBothEntitlementAndMeasurement() async throws {
        try await Office.with { office throws in
            #expect(try await Attempt(office).refusal() == nil)
            #expect(try await Attempt(office, by: office.eve).refusal() == .notEntitled)
            office.benches[0].tpm.extend(11)
            #expect(try await Attempt(office).refusal() == .measurementNotAllowed, "measurement-unchecked")
            #expect(try await office.releases(at: office.desks[0]).count == 1)
        }
    }

    @Test func anEmptyPolicyAllowsNothing() async throws {
        try await Office.with { office in
            let earlier = try await Attempt(office)
            try await office.publish(workers: [])
            #expect(try await earlier.refusal() == .workerNotApproved)
            #expect(try await Attempt(office).refusal() == .workerNotApproved)
        }
    }

    @Test func theTrusteeItselfChecksDatesAndDelay() async throws {
        try await Office.with { office in
            try await office.publish { $0[0].until = office.time.now }
            #expect(try await Attempt(office).refusal() == .entitlementEnded)
            try await office.publish { $0[0].delay = .seconds(86_400) }
            #expect(try await Attempt(office).refusal() == .keyDelayed)
        }
    }

    @Test func evidenceCannotBeReused() async throws {
        try await Office.with { office in
            let first = try await Attempt(office)
            #expect(try await first.refusal() == nil)
            // The same request again gets the same answer, in case the first was lost.
            #expect(try await first.refusal() == nil)

            var usedNonce = try await Attempt(office)
            usedNonce.evidence.nonces = first.evidence.nonces
            usedNonce.quote()
            #expect(try await usedNonce.refusal() == .nonceMismatch, "nonce-used-twice")

            var otherKey = try await Attempt(office)
            otherKey.evidence.jobKey = first.evidence.jobKey
            #expect(try await otherKey.refusal() == .nonceMismatch, "job-key-unbound")

            var otherOrder = try await Attempt(office)
            otherOrder.order = usedNonce.order
            #expect(try await otherOrder.refusal() == .nonceMismatch)

            var otherTPM = try await Attempt(office)
            otherTPM.quote(with: office.benches[1].tpm)
            #expect(try await otherTPM.refusal() == .signatureInvalid)
            #expect(try await Attempt(office).refusal(sentBy: office.benches[1]) == .workerNotApproved)

            let late = try await Attempt(office)
            office.time.live(.seconds(301))
            #expect(try await late.refusal() == .nonceMismatch)
            #expect(try await office.releases(at: office.desks[0]).count == 1)
        }
    }

    @Test func aRestartedTrusteeForgetsNoncesButNotOrders() async throws {
        try await Office.with { office in
            let (served, waiting) = (try await Attempt(office), try await Attempt(office))
            #expect(try await served.refusal() == nil)
            office.restart(office.desks[0])
            #expect(try await waiting.refusal() == .nonceMismatch)
            #expect(try await Attempt(office) { $0 = served.order.value }.refusal() == .orderReplayed)
        }
    }

    @Test func registersThatAnyProgramCanResetAreRefused() {
        for numbers in [[], [0, 16], [23], [-1], [24]] {
            #expect(throws: JobError.self) { try PCRSelection(numbers) }
        }
    }

    @Test func onlyVaultsWithJobsGetTheSecondVersionOfADeed() async throws {
        try await Office.with { office in
            let (deed, keys) = (try await office.terms().deed, office.ada.contact)
            var reader = deed.entitlements[0]
            reader.isJobsOnly = false
            #expect(Deed(deed.trust, [reader], by: keys).signed(by: keys).first == 1)
            let restricted = Deed(deed.trust, deed.entitlements, by: keys).signed(by: keys)
            #expect(restricted.first == 2)
            #expect(try Deed.verified(restricted).entitlements[0].isJobsOnly)
        }
    }
}
