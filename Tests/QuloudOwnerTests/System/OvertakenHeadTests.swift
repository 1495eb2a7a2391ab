import QuloudCore
import QuloudFixtures
import QuloudOwner
import QuloudRuntime
import QuloudTestKit
import Testing

extension SystemTests {
    /// Event logs, rooms and the custody log write the history while other commands are still publishing their heads.
    @Suite struct OvertakenHeadTests {
        enum NewerHead: CaseIterable {
            case onlySigned, arrivesFirst, isConfirmedFirst
        }

        /// Holds back the head that `work` signs until a newer one has been written.
        private func overtake<Value: Sendable>(
            by newer: NewerHead, _ owner: TestOwner, _ holders: [TestHolder],
            _ work: @escaping @Sendable () async throws -> Value
        ) async throws -> Value {
            owner.tree.write("/home/letter", testText(2000))
            try await owner.backup()
            let waiting = Shared<Set<NodeID>>([])
            let isOvertaken = Latest(false)
            for holder in holders {
                holder.cheat.withLock {
                    $0 = { [id = holder.id] question, honest in
                        guard question.kind == .keep, (try? await owner.catalog.head())?.sequence == 2 else {
                            return await honest(question)
                        }
                        let early = newer == .arrivesFirst ? nil : await honest(question)
                        waiting.withLock { _ = $0.insert(id) }
                        _ = try? await isOvertaken.wait { $0 }
                        if let early { return early }
                        return await honest(question)
                    }
                }
            }
            async let result = work()
            while waiting.value.count < holders.count { try await owner.time.sleep(for: .milliseconds(10)) }
            let written = try await HistoryWriter(owner.context).write(.keep)
            if newer != .onlySigned { try await HeadKeeper(owner.context).spread(written.head) }
            isOvertaken.set(true)
            let value = try await result
            let keepers = try await owner.catalog.headKeepers()
            #expect(keepers.count == (newer == .onlySigned ? 0 : holders.count))
            return value
        }

        @Test(arguments: NewerHead.allCases) func aBackupIsProtected(newer: NewerHead) async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner()
                let result = try await overtake(by: newer, owner, holders) { try await owner.backup() }
                #expect(result.headCopies == 3)
                #expect(result.isProtected)
                let replacement = try world.owner()
                _ = try await replacement.recover()
                #expect(try await replacement.catalog.snapshots().last?.id == result.snapshot.id)
            }
        }

        @Test(arguments: NewerHead.allCases) func anyOtherChangeIsConfirmed(newer: NewerHead) async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner()
                let copies = try await overtake(by: newer, owner, holders) {
                    let snapshots = try await owner.catalog.snapshots()
                    let written = try await HistoryWriter(owner.context).write(.forget(Set(snapshots.map(\.id))))
                    return try await HeadKeeper(owner.context).spread(written.head)
                }
                #expect(copies.kept.count == 3)
            }
        }

        /// Three heads are on their way. The holders keep one, and the snapshot list of one has lost a replica.
        @Test(arguments: 0..<3, 0..<3) func theListOfAKeptHeadIsCounted(kept: Int, weak: Int) async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                owner.tree.write("/home/letter", testText(2000))
                try await owner.backup()
                var heads: [HeadRecord] = []
                for number in 0..<3 {
                    heads.append(try await HistoryWriter(owner.context).write(.keep).head)
                    if number == kept { try await HeadKeeper(owner.context).spread(heads[number]) }
                }
                let chunk = try #require(try owner.context.keys.content(of: heads[weak]).list.last).id
                var replica = try #require(try await owner.catalog.replicas(of: [chunk])[chunk]?.first)
                replica.state = .lost(.admitted, at: owner.time.now)
                try await owner.catalog.overwrite([replica])

                let survey = try await RestoreSurvey(owner.context, since: heads[0])
                let outlook = RestoreOutlook(survey.facts(content: [:]), wanting: owner.context.settings)
                let isNeeded = weak == kept || weak == 2
                #expect(outlook.isProtected == !isNeeded)
            }
        }
    }
}
