import QuloudCore
import QuloudCrypto
import QuloudSharing

/// Shows to anybody that an approved worker gave an answer under an owner's policy.
///
/// Text: a title, then one line for each part. The lines of the question and of the answer can be deleted.
package struct JobProof: Sendable, Equatable {
    package static let sizeMax = 512 << 10
    private static let title = "quloud job proof"
    private static let parts = ["terms", "record", "question", "answer"]

    var terms: JobTerms
    var attested: AttestedRecord
    package var question: Opening?
    package var answer: Opening?

    package var text: String {
        let parts = [
            ("terms", terms.encoded), ("record", attested.encoded), ("question", question?.encoded),
            ("answer", answer?.encoded),
        ]
        return "\(Self.title) 1\n"
            + parts.compactMap { name, bytes in bytes.map { "\(name) \(Base64.encode($0))\n" } }.joined()
    }
}

extension JobProof {
    package init(parsing bytes: [UInt8]) throws(JobError) {
        let lines = (bytes.count <= Self.sizeMax ? TextFile.lines(bytes) ?? [] : []).map { line in
            String(decoding: line, as: UTF8.self).split(whereSeparator: \.isWhitespace).map(String.init)
        }.filter { !$0.isEmpty }
        guard let first = lines.first, first.dropLast().joined(separator: " ") == Self.title else {
            throw JobError(.evidenceMalformed, "this is not a job proof")
        }
        guard first.last == "1" else {
            throw JobError(
                .versionUnknown, "the proof has a format that this version does not know", expected: "1",
                found: first.last)
        }
        var parts: [String: [UInt8]] = [:]
        var whole: [[String]] = []
        for line in lines.dropFirst() {
            // Mail programs wrap long lines.
            if line.count == 1, !Self.parts.contains(line[0]), let last = whole.popLast() {
                whole.append([last[0], last.dropFirst().joined() + line[0]])
            } else {
                whole.append(line)
            }
        }
        for line in whole {
            guard line.count == 2, Self.parts.contains(line[0]), parts[line[0]] == nil,
                let content = Base64.decode(line[1])
            else { throw JobError(.evidenceMalformed, "a line of the proof is malformed or repeated") }
            parts[line[0]] = content
        }
        do {
            self.init(
                terms: try JobTerms(encoded: parts["terms"] ?? []),
                attested: try AttestedRecord(encoded: parts["record"] ?? []),
                question: try parts["question"].map { try Opening(encoded: $0) },
                answer: try parts["answer"].map { try Opening(encoded: $0) })
        } catch {
            throw JobError(reading: "the proof", error)
        }
    }
}
