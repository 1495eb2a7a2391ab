import QuloudCore
import QuloudCrypto
import QuloudHolder
import QuloudOwner
import QuloudRuntime
import QuloudSearch
import QuloudServices
import QuloudSharing
import QuloudSystem
import Synchronization

package struct JobExtension: NodeExtension {
    /// What the node has for jobs. The simulator gives it nothing.
    package struct Equipment: Sendable {
        package let keys: NodeKeys
        package let time: any TimeSource
        package let credentials: any CredentialMaker
        /// The certificates of trusted makers of TPMs, in PEM.
        package var authorities: @Sendable () async throws -> [UInt8] = { [] }
        /// nil for a node that is no trustee.
        package var trustee: JobTrustee?
        /// nil for a node that is no worker.
        package var attester: (any Attester)?
        /// nil without a runtime.
        package var sandbox: (any Sandbox)?
        /// A catalog in memory, for the keys of a vault.
        let openCatalog: @Sendable () async throws -> any OwnerCatalog
        let tickets: SealedRecords<JobTicket>

        package init(
            _ keys: NodeKeys, time: any TimeSource, credentials: any CredentialMaker, orders: any DeedStore,
            note: @escaping @Sendable (Note) -> Void,
            openCatalog: @escaping @Sendable () async throws -> any OwnerCatalog
        ) {
            (self.keys, self.time, self.credentials, self.openCatalog) = (keys, time, credentials, openCatalog)
            tickets = SealedRecords(keys, over: orders, note: note)
        }
    }

    private final class State: Sendable {
        let worker = Mutex<Worker?>(nil)
        /// Changes of workers and policies read what they change.
        let turn = AsyncLock()
    }

    package static let component = ComponentName.jobs
    package static let operations: [any Operation.Type] = [
        EnrolWorkerRequest.self, CheckWorkerRequest.self, ApproveWorkerRequest.self, RevokeWorkerRequest.self,
        WorkersRequest.self,
        AllowJobsRequest.self, RunJobRequest.self, JobAccessRequest.self, JobsRequest.self, RerunJobRequest.self,
        WorkerStandingRequest.self,
    ]

    private let equipment: Equipment?
    private let state = State()

    package init(_ equipment: Equipment? = nil) { self.equipment = equipment }

    package func awaitRequests(for owner: OwnerService) async throws {
        if equipment?.attester == nil { try await Promise<Void>().value() }
    }

    package var requestHandlers: [QuestionKind: RequestHandler] {
        [.job: { try await answer($0, checkedBy: $1, locks: $2?.changes) }]
    }

    /// - Parameter locks: nil on a node without a holder, which answers only as a worker.
    package func answer(_ question: Question, checkedBy router: RequestRouter, locks: HoldingLocks?) async throws
        -> [UInt8]?
    {
        guard let equipment, question.kind == .job, let member = question.sender else { return nil }
        let request = try JobRequest.verified(question.request)
        try router.admit(request.context, in: question, from: request.sender.signingKey)
        var answer: JobAnswer?
        if request.step.isForWorker {
            answer = await state.worker.withLock { $0 }?.answer(request.step, from: request.sender, at: member)
        } else if let trustee = equipment.trustee, let locks {
            answer = try await trustee.answer(request.step, from: request.sender, under: locks)
        } else if case .terms = request.step {
            // Silence would look like a trustee that is offline.
            answer = .terms([])
        }
        return answer?.signed(by: equipment.keys, at: equipment.time.now, request: SHA256.hash(question.request))
    }

    /// Runs jobs until cancelled. Returns at once on a node that is no worker.
    package func run(in node: NodeServices) async {
        guard let owner = try? node.owner(), let equipment, let attester = equipment.attester,
            let sandbox = equipment.sandbox
        else { return }
        let tools = Worker.Tools(
            line: FabricLine(owner.context, as: owner.folders.host), attester: attester, sandbox: sandbox,
            openVault: { trust, secret in
                let reading = try await ReadVault(
                    owner.context.with(owner.context.policy.overLinks), trust, secret: secret,
                    over: equipment.openCatalog())
                return BrowsedVault(try await reading.find().snapshots.reversed(), in: reading.browser()).newest
            }, logger: owner.logger)
        let worker = Worker(equipment.keys.id, tools)
        state.worker.withLock { $0 = worker }
        defer { state.worker.withLock { $0 = nil } }
        await worker.run()
    }

    package func periodicTasks(of owner: OwnerService) -> [PeriodicTask] {
        guard equipment != nil else { return [] }
        return [
            PeriodicTask(
                "collecting job records", title: "the collection of job records", after: .seconds(60),
                every: .seconds(300)
            ) { _ in
                try await JobLog(owner: owner).collect(asksFormer: false)
            }
        ]
    }

    package func add(to status: inout OwnerStatus, of owner: OwnerService) async throws {
        guard equipment != nil, !owner.context.settings.readsOnly else { return }
        let book = try await WorkerBook(owner.context)
        var revoked: [RevokedWorker] = []
        for (node, said) in book.workers.sorted(by: { $0.key < $1.key }) {
            guard case .revoked(let name, let vaults) = said.entry else { continue }
            var unsettled = Set(book.vaults(of: node))
            for vault in vaults where try await !TrustService(owner).isSettled(vault) { unsettled.insert(vault) }
            revoked.append(
                RevokedWorker(
                    node: node.description, name: name, at: said.at.milliseconds, unsettledVaults: unsettled.sorted()))
        }
        status.revokedWorkers = revoked.isEmpty ? nil : revoked
    }

    package func handle(_ event: OwnerEvent, of owner: OwnerService) async throws {
        // Trustees give their records only to the key that signed the deed.
        guard case .rootChanged = event, equipment != nil else { return }
        do {
            try await JobLog(owner: owner).collect(asksFormer: true, uploads: false)
        } catch {
            owner.logger.tell(
                .workFailed, "could not collect the last job records",
                [.work: .string("collecting job records"), .error: .string(Failure(explaining: error).message)])
        }
    }

    /// One change of workers or policies after the other.
    static func changing<Value>(in node: NodeServices, _ work: (OwnerService, WorkerBook) async throws -> Value)
        async throws -> Value
    {
        let (turn, owner) = (try node.extensions.required(Self.self).state.turn, try node.owner())
        try owner.requireRight()
        try await turn.lock()
        defer { turn.unlock() }
        return try await work(owner, WorkerBook(owner.context))
    }

    static func equipment(of node: NodeServices) throws(Failure) -> Equipment {
        guard let equipment = try node.extensions.required(Self.self).equipment else {
            throw Failure(.failed, "this node cannot take part in jobs")
        }
        return equipment
    }
}
