import QuloudCrypto
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudHolder
@testable import QuloudOwner

extension SystemTests {
    /// Nodes that prove all that they keep, at their own pace.
    @Suite struct StockTests {
        private func withStock(
            _ body: (World, [TestHolder], TestOwner, Snapshot) async throws -> Void
        ) async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner {
                    $0.stockFrom = 5
                    $0.guardFor = .zero
                }
                owner.tree.fillHome()
                let snapshot = try await owner.backup().snapshot
                // What was placed a moment ago may be in the sums or not.
                owner.pass(.seconds(60))
                try await body(world, holders, owner, snapshot)
            }
        }

        private func copies(_ owner: TestOwner) async throws -> Int {
            try await owner.replicaMap().values.reduce(0) { $0 + $1.count }
        }

        /// Bytes of questions and answers since some crossing.
        private func bytes(_ world: World, since first: Int) -> Int {
            world.crossings.value[first...].filter { $0.kind == .question(.prove) || $0.kind == .answer(.prove) }
                .reduce(0) { $0 + $1.bytes.count }
        }

        @Test func oneAnswerProvesEverything() async throws {
            try await withStock { world, holders, owner, _ in
                owner.tree.remove("/home")
                let first = world.crossings.value.count
                let audit = try await owner.audit()
                let all = try await copies(owner)
                #expect(audit.valid == all && audit.challenged == all && audit.bySums == all)
                #expect(bytes(world, since: first) < 3 * 12_000)
                #expect(!world.crossings.value[first...].contains { $0.kind == .question(.retrieve) })
                #expect(try await owner.catalog.stockRuns().isEmpty)
                let rows = try await owner.catalog.replicas(after: nil, on: nil, limit: 10_000)
                #expect(rows.allSatisfy { $0.state == .valid && $0.nextAudit > owner.time.now })
                _ = holders
            }
        }

        @Test func whatIsLostOrDamagedIsNamed() async throws {
            try await withStock { _, holders, owner, _ in
                try await holders[0].deleteBlobs(3)
                let name = try #require(try await holders[1].blobs.names(after: nil, limit: 1).first)
                holders[1].blobs.tamper(with: name) { $0[$0.count / 2] ^= 1 }
                let audit = try await owner.audit()
                #expect(audit.lost.count == 4 && audit.lost.filter { $0.node == holders[0].id }.count == 3)
                #expect(try await owner.audit().lost.isEmpty)
                #expect(try await copies(owner) == audit.challenged - 4)
            }
        }

        /// An owner that came back on another machine is another member, until it renewed what is there.
        @Test func anotherMachineIsAskedForLists() async throws {
            try await withStock { world, _, owner, _ in
                let other = try world.owner(catalog: owner.catalog) { $0.stockFrom = 5 }
                let audit = try await other.audit()
                #expect(audit.lost.isEmpty && audit.undecided == 0)
                #expect(audit.valid == (try await copies(owner)))
                #expect(try await Audit.runs(in: owner.catalog).values.allSatisfy { $0.isPaused(at: owner.time.now) })
                for node in try await owner.catalog.nodes() {
                    let copies = try await owner.catalog.replicas(after: nil, on: node.id, limit: 1000)
                    _ = try await RenewLeases(other.context).renew(copies, at: node.id)
                }
                owner.pass(.seconds(2 * 86_400))
                let again = try await other.audit()
                #expect(again.bySums == again.valid && again.lost.isEmpty)
            }
        }

        private func makeUpSums(_ holder: TestHolder) {
            let keys = holder.keys
            holder.cheat.withLock { cheat in
                cheat = { question, honest in
                    guard question.kind == .prove, let request = try? StockRequest.parse(question.request),
                        request.wish == .sums
                    else { return await honest(question) }
                    return StockResponse(node: keys.id, time: request.context.issued, .sums(ProofSums())).signed(
                        by: keys.identity, request: SHA256.hash(question.request))
                }
            }
        }

        /// The index says that it is there, and the sums are made up.
        @Test func madeUpSumsAreFoundOut() async throws {
            try await withStock { _, holders, owner, _ in
                makeUpSums(holders[2])
                let audit = try await owner.audit()
                #expect(audit.lost.isEmpty, "it has everything, as single challenges show")
                #expect(audit.valid == (try await copies(owner)))
                #expect(audit.bySums < audit.valid)
            }
        }

        @Test func madeUpSumsPutNothingOff() async throws {
            try await withStock { _, holders, owner, _ in
                makeUpSums(holders[2])
                owner.pass(.seconds(40 * 86_400))
                let start = owner.time.now
                _ = try await owner.audit(.due)
                let rows = try await owner.catalog.replicas(after: nil, on: holders[2].id, limit: 10_000)
                #expect(rows.allSatisfy { $0.provenAt >= start })
            }
        }

        /// What a node leaves out of its sums, for whatever reason, the sums of all others do not prove.
        @Test func nobodyLivesOnExcuses() async throws {
            try await withStock { _, holders, owner, _ in
                try await holders[0].deleteBlobs(3)
                let keys = holders[0].keys
                holders[0].cheat.withLock { cheat in
                    cheat = { question, honest in
                        let hash = SHA256.hash(question.request)
                        guard question.kind == .prove, let answer = await honest(question) else {
                            return await honest(question)
                        }
                        guard (try? StockRequest.parse(question.request)) != nil else { return nil }
                        guard let response = try? StockResponse.verified(answer, from: keys.id, request: hash),
                            case .window(var window) = response.content
                        else { return answer }
                        window.troubles = window.troubles.map { StockWindow.Trouble($0.chunk, .busy) }
                        return StockResponse(node: keys.id, time: response.time, .window(window)).signed(
                            by: keys.identity, request: hash)
                    }
                }
                let start = owner.time.now
                _ = try await owner.audit()
                let gone = Set(try await holders[0].holdings().filter { $0.state == .missing }.map(\.chunk))
                let rows = try await owner.catalog.replicas(after: nil, on: holders[0].id, limit: 10_000)
                #expect(gone.count == 3)
                #expect(rows.allSatisfy { gone.contains($0.chunk) == ($0.provenAt < start) })
            }
        }

        /// A node that always says that there is more keeps nobody waiting, and is asked for each chunk.
        @Test func windowsThatLeadNowhereEndTheRun() async throws {
            try await withStock { _, holders, owner, _ in
                let keys = holders[1].keys
                holders[1].cheat.withLock { cheat in
                    cheat = { question, honest in
                        guard let request = try? StockRequest.parse(question.request) else {
                            return await honest(question)
                        }
                        var window = StockWindow()
                        window.last = request.after
                        return StockResponse(node: keys.id, time: request.context.issued, .window(window)).signed(
                            by: keys.identity, request: SHA256.hash(question.request))
                    }
                }
                let audit = try await owner.audit()
                #expect(audit.lost.isEmpty)
                #expect(audit.valid == (try await copies(owner)))
                #expect(audit.bySums < audit.valid)
                #expect(try await Audit.runs(in: owner.catalog)[keys.id]?.isPaused(at: owner.time.now) == true)
            }
        }

        /// A chunk at a time, each in an answer of its own: that is what a list does better.
        @Test func tinyWindowsEndTheRun() async throws {
            try await withStock { _, holders, owner, _ in
                let (keys, index, asked) = (holders[1].keys, holders[1].index, Shared(0))
                holders[1].cheat.withLock { cheat in
                    cheat = { question, honest in
                        guard let request = try? StockRequest.parse(question.request),
                            request.wish == .begin || request.wish == .goOn
                        else { return await honest(question) }
                        asked.withLock { $0 += 1 }
                        let held = (try? await index.holdings(after: nil, limit: 100_000)) ?? []
                        let next = held.filter { $0.state == .stored }.map(\.chunk).sorted().first { chunk in
                            request.after.map { chunk > $0 } ?? true
                        }
                        var window = StockWindow()
                        if let next {
                            (window.last, window.count) = (next, 1)
                            window.digest.add(next)
                        }
                        return StockResponse(node: keys.id, time: request.context.issued, .window(window)).signed(
                            by: keys.identity, request: SHA256.hash(question.request))
                    }
                }
                let audit = try await owner.audit()
                #expect(audit.lost.isEmpty && audit.slow.isEmpty)
                #expect(audit.valid == (try await copies(owner)))
                // On a machine that stands still for seconds some look like honest ones.
                #expect(asked.value < 30)
                #expect(try await Audit.runs(in: owner.catalog)[keys.id]?.isPaused(at: owner.time.now) == true)
            }
        }

        /// It keeps the first page of the owner's books, and says that this is all.
        @Test(arguments: [Audit.Scope.all(on: nil), .due])
        func aNodeDoesNotSayWhereItsStockEnds(_ scope: Audit.Scope) async throws {
            try await withStock { world, holders, first, _ in
                let owner = try world.owner(catalog: first.catalog, connection: first.connection) { $0.stockFrom = 1 }
                let (keys, all) = (holders[0].keys, try await holders[0].holdings().sorted { $0.chunk < $1.chunk })
                try await holders[0].index.lose(all.dropFirst(4).map(\.key))
                holders[0].cheat.withLock { cheat in
                    cheat = { question, honest in
                        let hash = SHA256.hash(question.request)
                        if let asked = try? StockRequest.parse(question.request), asked.wish == .sums {
                            let tag = question.sender.map(keys.memberTag) ?? []
                            let record = try? await holders[0].index.stockRecord(of: tag).map {
                                try StockRecord(encoded: $0)
                            }
                            return StockResponse(
                                node: keys.id, time: asked.context.issued, .sums(record?.now ?? ProofSums())
                            )
                            .signed(by: keys.identity, request: hash)
                        }
                        let answer = await honest(question)
                        guard let response = try? StockResponse.verified(answer ?? [], from: keys.id, request: hash),
                            case .window(var window) = response.content
                        else { return answer }
                        window.last = all[2].chunk
                        return StockResponse(node: keys.id, time: response.time, .window(window)).signed(
                            by: keys.identity, request: hash)
                    }
                }
                owner.pass(.seconds(40 * 86_400))
                #expect(try await owner.audit(scope).lost.map(\.chunk).sorted() == all.dropFirst(4).map(\.chunk))
            }
        }

        /// It is there whenever the owner looks around, and gone as soon as it is asked for a proof.
        @Test func aNodeThatDucksIsGivenUp() async throws {
            try await withStock { world, holders, first, _ in
                let owner = try world.owner(catalog: first.catalog, connection: first.connection) {
                    ($0.stockFrom, $0.coverWithin, $0.grace) = (5, .seconds(3600), .seconds(4 * 3600))
                }
                let isHiding = Shared(false)
                holders[0].cheat.withLock { cheat in
                    cheat = { question, honest in
                        if question.kind == .prove { isHiding.withLock { $0 = true } }
                        return isHiding.value ? nil : await honest(question)
                    }
                }
                func counts() async throws -> Bool { try await owner.catalog.nextAudits()[holders[0].id] != nil }
                for _ in 0..<14 where try await counts() {
                    isHiding.withLock { $0 = false }
                    owner.live(.seconds(7200))
                    _ = try await owner.audit(.due)
                }
                #expect(try await !counts())
            }
        }

        /// At a node that runs all the time, copies become due one by one.
        @Test func theFirstOldProofBeginsARun() async throws {
            try await withStock { world, _, owner, _ in
                let lists = try world.owner(catalog: owner.catalog, connection: owner.connection)
                _ = try await lists.audit()
                let (node, first) = try #require(try await owner.catalog.nextAudits().min { $0.value < $1.value })
                owner.pass(first.since(owner.time.now) + .seconds(1))
                _ = try await owner.audit(.due)
                let rows = try await owner.catalog.replicas(after: nil, on: node, limit: 10_000)
                #expect(rows.count >= 5 && rows.allSatisfy { $0.provenAt >= first })
            }
        }

        /// A chunk that no book tells of would make every sum wrong.
        @Test func straysAreLetGo() async throws {
            try await withStock { _, holders, owner, _ in
                let stray = try #require(
                    try await owner.catalog.replicas(after: nil, on: holders[0].id, limit: 1).first)
                owner.catalog.forget(stray.id)
                func isTrashed() async throws -> Bool {
                    try await holders[0].holdings().first { $0.chunk == stray.chunk }?.state == .trashed
                }
                #expect(try await owner.audit().lost.isEmpty)
                #expect(try await !isTrashed(), "its receipt may be on its way")
                owner.live(.seconds(2 * 86_400))
                #expect(try await owner.audit().lost.isEmpty)
                #expect(try await isTrashed())
                owner.pass(.seconds(60))
                let again = try await owner.audit()
                #expect(again.bySums == again.valid)
                #expect(again.valid == (try await copies(owner)))
            }
        }

        /// A machine that was put back from an image does not know what it backed up later.
        @Test func anOldCatalogLetsNothingGo() async throws {
            try await withStock { world, holders, owner, _ in
                let later = try world.owner(connection: owner.connection) { $0.guardFor = .zero }
                _ = try await later.recover()
                later.tree.write("/home/new", testBytes(300_000, seed: 77))
                try await later.backup()
                let wanted = try await later.replicaMap()
                owner.live(.seconds(2 * 86_400))
                #expect(try await owner.audit().lost.isEmpty)
                for holder in holders {
                    #expect(try await holder.holdings().allSatisfy { wanted[$0.chunk] == nil || $0.state == .stored })
                }
            }
        }

        /// Each audit is another process, as far as it knows; and the node has its record in the index.
        @Test func aRunGoesOnAfterARestart() async throws {
            try await World.with(holders: 1) { world, holders in
                let slow = try await world.join(2) { $0.auditRate = 10_000 }
                let owner = try world.owner { ($0.stockFrom, $0.quorum) = (5, 2) }
                owner.tree.fillHome()
                try await owner.backup()
                owner.pass(.seconds(40 * 86_400))
                _ = try await owner.audit(.due)
                let kept = try #require(try await owner.catalog.stockRuns()[slow.id])
                let run = try StockRun(encoded: kept)
                let rows = try await owner.catalog.replicas(after: nil, on: slow.id, limit: 10_000)
                #expect(run.chunks > 0 && run.chunks < rows.count)
                let progress = try #require(try await Audit.progress(in: owner.context)[slow.id])
                // It goes by ids, which so few chunks do not spread evenly.
                #expect(progress.share == run.share && progress.share > 0 && progress.share < 1)
                #expect(progress.timeLeft ?? .zero > .zero)
                #expect(try await owner.catalog.stockRuns()[holders[0].id] == nil, "the fast one is done")
                slow.cheat.withLock { $0 = { _, _ in nil } }
                _ = try await owner.audit(.due)
                #expect(try await owner.catalog.stockRuns()[slow.id] == kept, "it was away for a window")
                let restarted = AnswerQuestions(slow.context)
                slow.cheat.withLock { $0 = { question, _ in await restarted.answer(question) } }
                for _ in 0..<12 where try await !owner.catalog.stockRuns().isEmpty {
                    _ = try await owner.lookAround(after: .seconds(60))
                    _ = try await owner.audit(.due)
                }
                let proved = try await owner.catalog.replicas(after: nil, on: slow.id, limit: 10_000)
                #expect(proved.allSatisfy { $0.provenAt >= run.began }, "what was read before counts, too")
            }
        }
    }
}
