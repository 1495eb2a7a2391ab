import QuloudCore
import QuloudCrypto

extension JetStreamRelay {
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
        // A broker that restarts in between loses the message, so another attempt may work.
        guard let stored = try result.get() else {
            throw FabricError(.unable, "cannot get the broker's time: it lost the message")
        }
        // RFC 3339 in UTC, as in 2026-11-27T20:36:08.123456789Z.
        guard let stamp = stored.header("Nats-Time-Stamp"), stamp.hasSuffix("Z"),
            let time = EventTime.parse(Array(stamp.utf8))
        else {
            throw FabricError(.failed, "cannot get the broker's time: it did not return a timestamped message")
        }
        return time
    }
}
