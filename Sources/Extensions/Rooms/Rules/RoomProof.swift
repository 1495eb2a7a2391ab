import QuloudCore
import QuloudCrypto
import QuloudSharing

/// The files that are checked offline: a heading, then one line of Base64 for each value.
package enum RoomProof {
    package static let sizeMax = 256 << 20
    package static let heading = "quloud-room-proof:1"
    private static let receiptHeading = "quloud-room-receipt:1"

    package static func line(of value: some WireValue) -> String { Base64.encode(value.encoded) + "\n" }

    package static func text(of receipt: Signed<BallotReceipt>) -> String { receiptHeading + "\n" + line(of: receipt) }

    package static func receipt(in file: [UInt8]) throws(Failure) -> Signed<BallotReceipt> {
        let lines = try lines(of: file, under: receiptHeading, "a receipt of `quloud room answer --receipt`")
        guard lines.count == 1, let receipt: Signed<BallotReceipt> = value(in: lines[0]) else {
            throw Failure(.failed, "the receipt is damaged", hint: "write it again with `quloud room answer --receipt`")
        }
        return receipt
    }

    /// Checks every record, and that the count is complete.
    package static func transcript(in file: [UInt8]) throws -> Transcript {
        var transcript: Transcript?
        for line in try lines(of: file, under: heading, "a proof of `quloud room result --proof`") {
            guard let record: RoomRecord = value(in: line) else {
                throw RoomError(.signatureInvalid, .nobody, "a record of the proof is damaged")
            }
            try transcript.add(record)
        }
        guard let transcript, transcript.phase == .counted else {
            throw RoomError(.signatureInvalid, .nobody, "the proof ends before the host's statement of the count")
        }
        return transcript
    }

    private static func value<Value: WireValue>(in line: String) -> Value? {
        Base64.decode(line).flatMap { try? Value(encoded: $0) }
    }

    private static func lines(of file: [UInt8], under heading: String, _ wanted: String) throws(Failure) -> [String] {
        let lines = (TextFile.lines(file) ?? []).map { String(decoding: $0.filter { $0 > 0x20 }, as: UTF8.self) }
            .filter { !$0.isEmpty }
        guard lines.first == heading else {
            let isNewer = lines.first?.hasPrefix(heading.dropLast()) == true
            throw Failure(
                .usage, isNewer ? "the file has a newer format" : "the file is not \(wanted)",
                hint: isNewer ? "upgrade quloud" : "its first line must be \(heading)")
        }
        return Array(lines.dropFirst())
    }
}
