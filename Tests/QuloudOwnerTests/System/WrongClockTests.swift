import QuloudFixtures
import QuloudOwner
import QuloudTestKit
import Testing

@testable import QuloudCore

extension SystemTests {
    /// A clock that is off, the owner's or a holder's, is named, and costs nobody a chunk.
    @Suite struct WrongClockTests {
        @Test func aWrongClockOfItsOwnIsNamedAndJudgesNobody() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner { $0.grace = .seconds(60) }
                owner.tree.write("/home/file", testBytes(200_000))
                try await owner.backup()
                for lead in [.seconds(200 * 86_400), .zero - .seconds(3 * 86_400)] as [Duration] {
                    let context = owner.context(with: ShiftedTime(base: world.time, by: lead))
                    for _ in 0..<2 {
                        let error = await #expect(throws: ClockIsOff.self) {
                            try await Audit(context, tree: owner.tree, observer: { _ in }).run(.all(on: nil))
                        }
                        #expect(error.map { ($0.lead > .zero) == (lead > .zero) } == true)
                        world.time.pass(.seconds(120))
                    }
                    _ = try? await RenewLeases(context).run()
                }
                let replicas = try await owner.catalog.replicas(after: nil, on: nil, limit: 1000)
                #expect(!replicas.isEmpty && replicas.allSatisfy { $0.state == .unproved })
                #expect(try await owner.catalog.silences().isEmpty)
                #expect(try await owner.audit().valid == replicas.count)
            }
        }

        /// With a clock that is ten minutes off nothing is placed, and what is only read comes all the same.
        @Test func aRestoreGoesOnByTheTimeOfOthers() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                owner.tree.write("/home/file", testBytes(200_000))
                let snapshot = try await owner.backup().snapshot
                for lead in [600, -86_400] {
                    let context = owner.context(with: ShiftedTime(base: world.time, by: .seconds(lead)))
                    let error = await #expect(throws: ClockIsOff.self) {
                        try await Backup(context, tree: owner.tree, observer: { _ in }).run(
                            BackupTask([InMemoryTree.path("/home")]))
                    }
                    #expect(error.map { abs($0.lead.components.seconds - Int64(lead)) < 5 } == true)
                    let (target, notes) = (InMemoryTree(), Shared<[Note]>([]))
                    let restoring = owner.context(with: ShiftedTime(base: world.time, by: .seconds(lead)))
                    _ = try await Restore(restoring, target: target.restoring(into: "/out")) { activity in
                        if case .note(let note) = activity { notes.withLock { $0.append(note) } }
                    }.run(snapshot, select: [])
                    #expect(target.sketch("/out") == owner.original)
                    #expect(notes.value.contains { $0.text.contains("clock") })
                    let told = Shared(false)
                    let found = try await Recover(restoring) { activity in
                        if case .note(let note) = activity, note.text.contains("clock") { told.withLock { $0 = true } }
                    }.run()
                    #expect(found.snapshots == [snapshot] && told.value)
                }
            }
        }

        /// One holder's clock is off: it is named, not challenged, and given up when that lasts, for nobody may live on it.
        @Test func aHolderWithAWrongClockIsNamedAndOwesItsProofs() async throws {
            try await World.with(holders: 3) { world, _ in
                let time = ShiftedTime(base: world.time, by: .zero)
                let fourth = try await world.join(4, time: time)
                let owner = try world.owner {
                    $0.quorum = 4
                    $0.grace = .seconds(6 * 3600)
                }
                owner.tree.write("/home/file", testBytes(200_000))
                try await owner.backup()
                let replicas = try await owner.catalog.replicas(after: nil, on: nil, limit: 1000)
                let its = replicas.count { $0.node == fourth.id }
                #expect(its > 0)
                time.shift(to: .seconds(-600))
                var audit = try await owner.audit()
                #expect(audit.valid == replicas.count - its && audit.lost.isEmpty)
                #expect(audit.silent[fourth.id]?.clockLead.map { $0 < .seconds(-590) } == true)
                #expect(Array(audit.silent.keys) == [fourth.id])
                time.shift(to: .zero)
                audit = try await owner.audit()
                #expect(audit.valid == replicas.count && audit.silent.isEmpty)
                time.shift(to: .seconds(86_400))
                for _ in 0..<9 where audit.givenUp == 0 {
                    owner.live(.seconds(3600))
                    audit = try await owner.audit()
                }
                #expect(audit.givenUp == its)
            }
        }

        /// One word against another: with a single holder nobody can tell whose clock is off, and nothing is judged.
        @Test func twoClocksThatDifferJudgeNobody() async throws {
            try await World.with(holders: 0) { world, _ in
                let time = ShiftedTime(base: world.time, by: .zero)
                let holder = try await world.join(1, time: time)
                let owner = try world.owner {
                    $0.quorum = 1
                    $0.grace = .seconds(3600)
                }
                owner.tree.write("/home/file", testBytes(200_000))
                try await owner.backup()
                time.shift(to: .seconds(600))
                for _ in 0..<4 {
                    owner.live(.seconds(3600))
                    let audit = try await owner.audit()
                    #expect(audit.givenUp == 0 && audit.lost.isEmpty)
                    #expect(audit.silent[holder.id]?.clockLead != nil)
                }
                time.shift(to: .zero)
                let audit = try await owner.audit()
                #expect(audit.challenged > 0 && audit.valid == audit.challenged, "\(audit)")
            }
        }
    }
}
