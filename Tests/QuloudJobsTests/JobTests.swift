import QuloudCore
import QuloudCrypto
import QuloudTestKit
import Testing

@testable import QuloudJobs
@testable import QuloudSharing

@Suite(.timeLimit(.minutes(10))) struct JobTests {
    @Test(arguments: [false, true]) func twoOfThreeTrusteesLetAWorkerAnswer(oneIsAway: Bool) async throws {
        try await Office.with { office in
            if oneIsAway { office.down.value = [office.desks[0].keys.id] }
            let proof = try await office.ask()
            let proven = try proof.check(owner: office.line(office.ada.contact).card)
            #expect(proven.answer == Papers.lease && proven.question == Office.question)
            #expect(proven.requester == "Mia" && proven.grants >= 2 && proven.doubt == nil && !proven.isTPMVerified)
            #expect(proof.text.utf8.count < 32 << 10)
        }
    }

    @Test func noTextTravelsInTheClear() async throws {
        try await Office.with { office in
            _ = try await office.ask()
            #expect(office.traffic.value.contains { $0.firstRange(of: Array("papers".utf8)) != nil })
            for secret in ["lease", "2031"] {
                #expect(!office.traffic.value.contains { $0.firstRange(of: Array("\(secret) end".utf8)) != nil })
                #expect(!office.traffic.value.contains { $0.firstRange(of: Array("March \(secret)".utf8)) != nil })
            }
            #expect(!office.traffic.value.contains { $0.firstRange(of: Array("lease.txt".utf8)) != nil })
        }
    }

    enum Moment: CaseIterable { case order, challenge, release, input, model, report }

    @Test(arguments: Moment.allCases) func anotherWorkerAnswersWhenOneIsKilled(at moment: Moment) async throws {
        try await Office.with { office in
            let killed = Box<NodeID?>(nil)
            let kill: @Sendable (NodeID) -> Void = { node in
                if killed.change({
                    $0 = $0 ?? node; return $0
                }) == node {
                    office.kill(node)
                }
            }
            office.tap.value = { step, sender, receiver in
                switch (moment, step) {
                case (.order, .order), (.input, .input), (.challenge, .challenge), (.release, .release),
                    (.report, .report):
                    kill(sender ?? receiver)
                default: break
                }
            }
            for bench in office.benches where moment == .model {
                bench.sandbox.willRun.value = { [node = bench.node] in kill(node) }
            }
            let proof = try await office.ask()
            #expect(killed.value != nil && proof.attested.record.value.order.value.worker != killed.value)
            var answered: Set<Bytes32> = []
            for desk in office.desks {
                answered.formUnion(
                    try await office.releases(at: desk).filter { $0.state == "done" }.map(\.order.value.id))
            }
            #expect(answered == [proof.attested.record.value.order.value.id])
        }
    }

    @Test func aTicketBringsTheSameAnswerAgain() async throws {
        try await Office.with { office in
            let requester = office.requester()
            let proof = try await requester.run(Office.question, under: office.terms())
            let ticket = try await requester.ticket(String(proof.check().job.prefix(12)))
            #expect(try await requester.follow(ticket, isNew: false) == proof)
            // To anybody else, the job does not exist.
            let order = ticket.order.value
            #expect(try await office.line(office.eve).ask(order.worker, .status(order: order.digest)) == .unknown)
        }
    }

    @Test func aJobThatFailsIsOnRecord() async throws {
        try await Office.with { office in
            office.down.value = [office.desks[2].keys.id]
            office.papers.change { $0.contents["/small.gguf"]?[7] ^= 1 }
            #expect(try await failure { try await office.ask(only: "work") } == .modelMismatch)
            var releases: [JobRelease] = []
            for desk in office.desks { releases += try await office.releases(at: desk) }
            #expect(releases.count == 2 && releases.allSatisfy { $0.isGenuine && $0.worker.name == "work" })
            #expect(releases.contains { $0.state == "failed" })
            #expect(
                try await office.line(office.mia).ask(office.desks[0].keys.id, .collect(vault: "papers", received: []))
                    == .releases([]))
        }
    }

    @Test func aRuntimeThatChangesDuringAJobGivesNoAnswer() async throws {
        try await Office.with { office throws in
            let sandbox = office.benches[0].sandbox
            sandbox.willRun.value = { sandbox.runtime.value = Bytes32() }
            #expect(try await failure { try await office.ask(only: "work") } == .runtimeMismatch)
        }
    }

    @Test func theModelIsNotRunWithoutAPassage() async throws {
        try await Office.with { office in
            let proof = try await office.requester().run("zebra", under: office.terms())
            #expect(proof.answer?.text == Inference.noMatch)
        }
    }

    @Test func theFirstJobStartsTheDelay() async throws {
        try await Office.with { office in
            try await office.publish { $0[0].delay = .seconds(86_400) }
            office.down.value = [office.desks[2].keys.id]
            #expect(try await failure { try await office.ask() } == .keyDelayed)
            office.time.pass(.seconds(90_000))
            #expect(try await office.ask().answer?.text == Papers.lease)
        }
    }
}
