import QuloudCore
import QuloudCrypto

extension JetStreamOwnerFabric {
    /// A byte under a name of its own, stored and read again: the broker stamps what it stores.
    package func brokerTime() async throws(FabricError) -> Timestamp {
        let mailbox = MailboxID(RandomSource.bytes32())
        let chunk = ChunkID(mailbox.value)
        let subject = FabricSubjects.data(chunk, in: Postbox(member, mailbox))
        // Where nobody may purge, it is freed as chunks are.
        try await startFreeing(for: mailbox)
        let result: Result<NATSMessage?, FabricError>
        do throws(FabricError) {
            try await link.publish([0], to: subject)
            result = .success(
                try await link.repairing { () throws(NATSError) in
                    try await link.jetStream.directGet(FabricSubjects.dataStream, lastFor: subject)
                })
        } catch {
            result = .failure(error)
        }
        stopFreeing(for: mailbox)
        let stored = try result.get()
        guard let stamp = stored?.header("Nats-Time-Stamp"), let time = Timestamp(stamp: stamp) else {
            throw FabricError(.failed, "cannot get the broker's time: it did not return a timestamped message")
        }
        return time
    }
}

extension Timestamp {
    /// From a server's stamp: RFC 3339 in UTC, as in `2026-11-27T20:36:08.123456789Z`.
    init?(stamp: String) {
        let bytes = Array(stamp.utf8)
        func number(_ range: Range<Int>) -> Int64? {
            guard bytes.count >= range.upperBound else { return nil }
            return bytes[range].reduce(0 as Int64?) { sum, byte in
                guard let sum, (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte) else { return nil }
                return sum * 10 + Int64(byte - UInt8(ascii: "0"))
            }
        }
        guard bytes.last == UInt8(ascii: "Z"), bytes.count >= 20,
            let year = number(0..<4), let month = number(5..<7), let day = number(8..<10), let hour = number(11..<13),
            let minute = number(14..<16), let second = number(17..<19),
            (1...12).contains(month), (1...31).contains(day), hour < 24, minute < 60, second <= 60
        else { return nil }
        // Days since 1970 by the civil calendar, with years that begin in March.
        let years = month > 2 ? year : year - 1
        let (era, yearOfEra) = (years / 400, years % 400)
        let dayOfYear = (153 * (month > 2 ? month - 3 : month + 9) + 2) / 5 + day - 1
        let dayOfEra = yearOfEra * 365 + yearOfEra / 4 - yearOfEra / 100 + dayOfYear
        let days = era * 146_097 + dayOfEra - 719_468
        let fraction = bytes[19] == UInt8(ascii: ".") ? number(20..<min(23, bytes.count - 1)) ?? 0 : 0
        let digits = max(0, min(23, bytes.count - 1) - 20)
        let milliseconds = digits == 1 ? fraction * 100 : digits == 2 ? fraction * 10 : fraction
        self.init(milliseconds: (((days * 24 + hour) * 60 + minute) * 60 + second) * 1000 + milliseconds)
    }
}
