import QuloudCore
import QuloudCrypto
import QuloudTestTraits
import Testing

@testable import QuloudJobs
@testable import QuloudSharing

@Suite(.timeLimit(.minutes(10))) struct ProofTests {
    @Test(.longForm) func noByteOfAProofCanChangeUnnoticed() async throws {
        let proof = try await Office.with { try await $0.ask() }
        let lines = proof.text.split(separator: "\n").map(String.init)
        for (index, line) in lines.enumerated().dropFirst() {
            let words = line.split(separator: " ")
            let bytes = try #require(Base64.decode(words[1]))
            for place in stride(from: 0, to: bytes.count, by: 3) {
                var (changed, text) = (bytes, lines)
                changed[place] ^= 1
                text[index] = "\(words[0]) \(Base64.encode(changed))"
                let proven = try? JobProof(parsing: Array(text.joined(separator: "\n").utf8)).check()
                // A broken cosignature is not counted, and a name is only its label.
                #expect(proven == nil || proven?.doubt != nil, "byte \(place) of \(words[0])")
            }
        }
    }

    @Test func aWorkerCannotRecordSomethingElseThanThePolicyAllows() async throws {
        try await Office.with { office in
            office.down.value = [office.desks[2].keys.id]
            let (proof, other) = (try await office.ask(only: "work"), try await office.ask(only: "work"))
            let cases: [(JobError.Name, (inout JobRecord) -> Void)] = [
                (.modelMismatch, { $0.model = Bytes32() }), (.runtimeMismatch, { $0.runtime = Bytes32() }),
                (.runtimeMismatch, { $0.parameters.passages = 9 }), (.answerMismatch, { $0.answer = Bytes32() }),
                (.signatureInvalid, { $0.order.value.question = Bytes32() }),
                (.grantsTooFew, { $0.permit.grants.removeLast() }),
                (.grantsTooFew, { $0.permit.grants[1] = $0.permit.grants[0] }),
                (.grantsTooFew, { $0.permit.grants = other.attested.record.value.permit.grants }),
                (.signatureInvalid, { $0.permit.grants[0].value.at = Timestamp(seconds: 1) }),
                (.nonceMismatch, { $0.permit = other.attested.record.value.permit }),
            ]
            for (name, edit) in cases {
                #expect(try await failure { try office.forged(proof, edit).check() } == name, "forged-record-accepted")
            }
            #expect(try await failure { try proof.check(owner: office.line(office.eve).card) } == .signatureInvalid)
        }
    }

    @Test func aHiddenPartCannotBeGuessed() async throws {
        let (first, second) = try await Office.with { (try await $0.ask(), try await $0.ask()) }
        var hidden = first
        hidden.question = nil
        let proven = try JobProof(parsing: Array(hidden.text.utf8)).check()
        #expect(proven.question == nil && proven.answer == Papers.lease)
        // The right text is not enough without its salt.
        hidden.question = second.question
        #expect(try await failure { try hidden.check() } == .questionMismatch)
        let (one, two) = (first.attested.record.value, second.attested.record.value)
        #expect(one.answer != two.answer && one.passages != two.passages)
    }

    @Test func onlyTheOwnerLearnsWhichFilesWereUsed() async throws {
        try await Office.with { office in
            let record = try await office.ask().attested.record.value
            #expect(
                record.note(for: office.ada.contact)?.files == ["/lease.txt"] && record.note(for: office.mia) == nil)
        }
    }

    @Test func aProofSurvivesAMailProgramAndAWindowsEditor() async throws {
        let proof = try await Office.with { try await $0.ask() }
        let lines: [[UInt8]] = Array(proof.text.utf8).split(separator: UInt8(10)).flatMap { line -> [[UInt8]] in
            stride(from: 0, to: line.count, by: 76).map { Array(line.dropFirst($0).prefix(76)) + [10] }
        }
        #expect(try JobProof(parsing: lines.flatMap(\.self)) == proof)
        let text = "\u{FEFF}" + proof.text.split(separator: "\n").joined(separator: " \r\n\r\n")
        #expect(try JobProof(parsing: Array(text.utf8)) == proof)
    }
}
