import QuloudCrypto
import QuloudFiles
import QuloudHolder
import QuloudSystem
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudJobs
@testable import QuloudSharing

/// Ada's vault `papers` with three trustees, of which two are needed, and two workers. Mia may run jobs; Eve may not.
final class Office: Sendable {
    struct Desk: Sendable {
        let keys: NodeKeys
        let deeds: Trustee
        let releases = InMemoryDeedStore()
    }

    struct Bench: Sendable {
        let name: String
        let node: NodeID
        let keys: ContactKeys
        let tpm = FakeTPM()
        let sandbox = FakeSandbox()

        var approved: ApprovedWorker {
            ApprovedWorker(
                node: node, name: name, key: keys.card(of: name).card.signingKey, attestationKey: tpm.point,
                isVerified: false, states: [tpm.state], runtime: sandbox.runtime.value)
        }
    }

    struct Line: JobLine {
        let office: Office
        let keys: ContactKeys
        let card: ContactCard
        /// nil for a person.
        var node: NodeID?
        var time: any TimeSource { office.time }
        var entropy: any Entropy { SystemEntropy() }

        func ask(_ node: NodeID, _ step: JobStep) async throws -> JobAnswer? {
            try await office.carry(step, from: self, to: node)
        }
    }

    static let question = "When does the lease end?"

    let time = TestTime()
    let ada: OwnerKeys
    let mia: ContactKeys
    let eve: ContactKeys
    let desks: [Desk]
    let benches: [Bench]
    let papers = Box(Papers())
    let down = Box<Set<NodeID>>([])
    /// Every step and every answer, as they travel.
    let traffic = Box<[[UInt8]]>([])
    /// Sees each step before it arrives, with the node that sends it and the one that gets it.
    let tap = Box<@Sendable (JobStep, NodeID?, NodeID) -> Void>({ _, _, _ in })
    private let trustees = Box<[NodeID: JobTrustee]>([:])
    private let workers = Box<[NodeID: (Worker, Task<Void, Never>)]>([:])
    private let locks = HoldingLocks()
    private let secret = Office.bytes(40)

    /// Runs `body` with a deed that lets Mia run jobs on both workers.
    static func with<Value>(_ body: (Office) async throws -> Value) async throws -> Value {
        let office = try Office()
        for desk in office.desks { office.restart(desk) }
        for bench in office.benches { office.start(bench) }
        defer {
            for (_, task) in office.workers.change({ all in
                defer { all = [:] }; return all.values
            }) { task.cancel() }
            office.tap.value = { _, _, _ in }
            for bench in office.benches { bench.sandbox.willRun.value = {} }
        }
        try await office.publish()
        return try await body(office)
    }

    private init() throws {
        ada = try OwnerKeys(root: Self.bytes(1))
        (mia, eve) = (try OwnerKeys(root: Self.bytes(2)).contact, try OwnerKeys(root: Self.bytes(3)).contact)
        desks = try (11...13).map { (number: UInt8) in
            let keys = try NodeKeys(secret: Self.bytes(number))
            return Desk(keys: keys, deeds: Trustee(keys, over: InMemoryDeedStore()) { _ in })
        }
        benches = try [("work", UInt8(21)), ("spare", 22)].map { name, number in
            Bench(name: name, node: .numbered(UInt64(number)), keys: try OwnerKeys(root: Self.bytes(number)).contact)
        }
    }

    private static func bytes(_ number: UInt8) -> SecretBytes {
        SecretBytes(copying: [UInt8](repeating: number, count: 32))
    }

    // MARK: The owner

    /// Gives every trustee a new deed.
    @discardableResult
    func publish(
        workers: [ApprovedWorker]? = nil, isWitnessed: Bool = true, _ edit: (inout [Entitlement]) -> Void = { _ in }
    ) async throws -> VerifiedTerms {
        let epoch = KeyRing.Epoch(
            id: EpochID(1), name: "papers", number: 1, begunAt: time.now, secret: secret, ownership: Self.bytes(41),
            factors: Self.bytes(42))
        let record = TrustRecord(
            vault: "papers", owner: "Ada", epoch: epoch.id, vaultEpoch: epoch.id, needed: 2,
            trustees: desks.map(\.keys.id))
        let (trust, parts) = try VaultTrust.make(record, epoch, by: ada)
        var entitlements = [
            Entitlement(
                id: EntitlementID(7), to: "Mia", key: line(mia).card.signingKey,
                from: time.now.advanced(by: .seconds(-60)),
                until: nil, delay: .zero, isTransferable: false)
        ]
        entitlements[0].isJobsOnly = true
        edit(&entitlements)
        let policy = JobPolicy(
            model: SHA256.hash(Papers.model), of: Papers.model.count, JobParameters(),
            workers ?? benches.map(\.approved))
        let deed = Deed(trust, entitlements, jobPolicy: policy.encoded, by: ada.contact)
        let bytes = deed.signed(by: ada.contact)
        let entry = CustodyEntry(.deedSigned(vault: "papers", SHA256.hash(bytes)), at: time.now).encoded
        let note = Checkpoint(of: ada.headKey, size: 1, root: MerkleHash.leaf(entry)).signed(by: ada.head)
        let proof = DeedProof(entry: entry, index: 0, note: note.encoded, hashes: [])
        for (desk, part) in zip(desks, parts) {
            var held = HeldDeed(deed: deed, bytes: bytes, index: 0, part: part, member: [], cases: [])
            held.proof = isWitnessed ? try proof.cosigned(by: desk.keys, for: ada.headKey, at: time.now) : proof
            try await desk.deeds.keep(held, as: held.name)
        }
        return try JobTerms(deed: bytes, proof: proof).verified()
    }

    /// What a trustee has for Ada, who does not confirm it.
    func releases(at desk: Desk) async throws -> [JobRelease] {
        guard
            case .releases(let all)? = try await line(ada.contact).ask(
                desk.keys.id, .collect(vault: "papers", received: []))
        else { return [] }
        return all
    }

    // MARK: People

    func line(_ keys: ContactKeys) -> Line { Line(office: self, keys: keys, card: keys.card(of: "somebody").card) }

    func line(_ bench: Bench) -> Line {
        Line(office: self, keys: bench.keys, card: bench.keys.card(of: bench.name).card, node: bench.node)
    }

    func requester(_ keys: ContactKeys? = nil) -> Requester {
        let tickets = SealedRecords<JobTicket>(desks[0].keys, over: InMemoryDeedStore()) { _ in }
        return Requester(line: line(keys ?? mia), tickets: tickets, patience: .milliseconds(200)) { _, _ in }
    }

    func terms(for keys: ContactKeys? = nil) async throws -> VerifiedTerms {
        let found = try await TermsSearch(line: line(keys ?? mia), nodes: desks.map(\.keys.id)).request(
            "papers", of: nil)
        if let refusal = found.refusal { throw refusal }
        return found.terms
    }

    func ask(as keys: ContactKeys? = nil, only: String? = nil) async throws -> JobProof {
        try await requester(keys).run(Self.question, under: terms(for: keys), only: only)
    }

    // MARK: Nodes

    func restart(_ desk: Desk) {
        let trustee = JobTrustee(desk.keys, desk.deeds, releases: desk.releases, time: time, entropy: SystemEntropy()) {
            _ in
        }
        trustees.change { $0[desk.keys.id] = trustee }
    }

    func start(_ bench: Bench, attester: (any Attester)? = nil, sandbox: (any Sandbox)? = nil) {
        let tools = Worker.Tools(
            line: line(bench), attester: attester ?? bench.tpm, sandbox: sandbox ?? bench.sandbox,
            openVault: { [papers, secret] _, given in
                #expect(given.withUnsafeBytes { Array($0) } == secret.withUnsafeBytes { Array($0) })
                return papers.value
            }, logger: .silent)
        let worker = Worker(bench.node, tools)
        let task = Task { await worker.run() }
        workers.change { $0.updateValue((worker, task), forKey: bench.node) }?.1.cancel()
    }

    func kill(_ node: NodeID) {
        down.change { $0.formUnion([node]) }
        workers.value[node]?.1.cancel()
    }

    private func carry(_ sent: JobStep, from line: Line, to node: NodeID) async throws -> JobAnswer? {
        let step = try JobStep(encoded: sent.encoded)
        tap.value(step, line.node, node)
        guard down.value.isDisjoint(with: [node, line.node ?? node]) else { return nil }
        var answer = await workers.value[node]?.0.answer(step, from: line.card, at: .numbered(99))
        if let trustee = trustees.value[node] { answer = try await trustee.answer(step, from: line.card, under: locks) }
        traffic.change { $0 += [step.encoded, answer?.encoded ?? []] }
        return try answer.map { try JobAnswer(encoded: $0.encoded) }
    }
}

/// The name of the error with which `work` fails; nil if it does not.
func failure(_ work: () async throws -> some Any) async throws -> JobError.Name? {
    do {
        _ = try await work()
        return nil
    } catch let error as JobError {
        return error.name
    }
}
