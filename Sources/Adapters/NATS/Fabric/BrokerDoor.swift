import Dispatch
import QuloudCore
import QuloudCrypto

/// Where whoever runs a broker hears guests, who come without a login, and what members ask about the fabric.
package enum BrokerDoor {
    private static let patience: Duration = .seconds(20)
    private static let escrowHeader = "Quloud-Escrow"
    private static let pushHeader = "Quloud-Pushes"
    private static let rosterHeader = "Quloud-Roster"

    /// Hands on what is said, one after the other, and sends the answers back. Runs until cancelled or the connection is closed.
    /// - Parameter answer: gets the message, and the member who signed it; nil for a guest.
    package static func serve(
        at broker: NATSSettings, answer: @escaping @Sendable (HostMessage, NodeID?) async -> HostMessage?
    ) async throws(FabricError) {
        let connection: NATSConnection
        do throws(NATSError) { connection = try await .connect(broker) } catch { throw FabricError(error) }
        let failure = await withTaskGroup(of: NATSError?.self) { group in
            for subject in [FabricSubjects.door, FabricSubjects.hostQuestions] {
                group.addTask {
                    do throws(NATSError) {
                        try await hear(subject, on: connection, answer)
                        return nil
                    } catch { return error }
                }
            }
            let first = await group.next() ?? nil
            group.cancelAll()
            return first
        }
        await connection.close()
        if let failure { throw FabricError(failure) }
    }

    private static func hear(
        _ subject: String, on connection: NATSConnection,
        _ answer: @Sendable (HostMessage, NodeID?) async -> HostMessage?
    ) async throws(NATSError) {
        // After a push, all members ask at once.
        let (count, bytes) = subject == FabricSubjects.door ? (64, 4 << 20) : (2 * Roster.membersMax, 32 << 20)
        let questions = try await connection.subscribe(subject, pendingCountMax: count, pendingBytesMax: bytes)
        while let message = try await questions.next(until: nil) {
            let isGuest = subject == FabricSubjects.door
            guard let address = message.reply, ReplyRule.allows(address), message.payloadCount <= Limits.messageSizeMax
            else { continue }
            let (content, sender) = isGuest ? (message.payload, nil) : MemberSignature.open(message)
            var request = HostMessage(content, escrow: escrow(in: message))
            request.rosterHash = message.header(rosterHeader).flatMap { Hex.decode($0) }.flatMap { Bytes32($0) }
            guard isGuest || sender != nil, let reply = await answer(request, sender) else { continue }
            try? await connection.publish(address, payload: reply.content, headers: headers(of: reply))
        }
    }

    private static func escrow(in message: NATSMessage) -> [UInt8]? {
        message.header(escrowHeader).flatMap { Hex.decode($0) }
    }

    private static func headers(of message: HostMessage) -> [(String, String)] {
        var headers: [(String, String)] = []
        if let escrow = message.escrow { headers.append((escrowHeader, Hex.encode(escrow))) }
        if message.hostPushes { headers.append((pushHeader, "1")) }
        if let hash = message.rosterHash { headers.append((rosterHeader, hash.hex)) }
        return headers
    }

    /// The authority that the broker at an address shows, in PEM. Whoever joins finds out whether it is the right one.
    package static func authority(at url: String) async throws(FabricError) -> [UInt8] {
        let outcome = Promise<Result<[UInt8], NATSError>>()
        DispatchQueue(label: "quloud.door.probe").async {
            let probed = Result { () throws(NATSError) -> [UInt8] in
                try InfoProbe.authority(BrokerAddress(url), timeout: .seconds(10))
            }
            outcome.fulfil(.success(probed))
        }
        // A cancelled caller leaves the probe to end with its timeout.
        guard let result = try? await outcome.value() else { throw FabricError.cancelled }
        do throws(NATSError) { return try result.get() } catch { throw FabricError(error) }
    }

    /// A guest's way to whoever opens.
    package static func visit(_ broker: NATSSettings, as login: NATSSettings.Credentials = .none)
        async throws(FabricError) -> any DoorLine
    {
        var settings = broker
        settings.inbox = FabricPermissions.doorInbox
        settings.credentials = login
        do throws(NATSError) { return Visit(connection: try await .connect(settings)) } catch {
            throw FabricError(error)
        }
    }

    private struct Visit: DoorLine {
        let connection: NATSConnection

        func ask(_ message: [UInt8]) async throws(FabricError) -> [UInt8] {
            do throws(NATSError) {
                return try await connection.request(FabricSubjects.door, payload: message, timeout: patience).payload
            } catch {
                switch error.kind {
                case .noResponders: throw FabricError(.nobody, "the broker host is not accepting join requests")
                case .timeout: throw FabricError(.timeout, "the broker host did not respond")
                default: throw FabricError(error)
                }
            }
        }
    }

    /// A member's question about the fabric.
    package static func ask(
        _ message: [UInt8], as member: Ed25519.KeyPair, over connection: NATSConnection
    ) async throws(FabricError) -> [UInt8] {
        try await exchange(HostMessage(message), as: member, over: connection).content
    }

    /// The same over a connection of its own.
    package static func ask(
        _ message: HostMessage, as member: Ed25519.KeyPair, at broker: NATSSettings
    ) async throws(FabricError) -> HostMessage {
        let connection: NATSConnection
        do throws(NATSError) { connection = try await .connect(broker) } catch { throw FabricError(error) }
        do {
            let answer = try await exchange(message, as: member, over: connection)
            await connection.close()
            return answer
        } catch {
            await connection.close()
            throw error
        }
    }

    package static func exchange(
        _ message: HostMessage, as member: Ed25519.KeyPair, over connection: NATSConnection
    ) async throws(FabricError) -> HostMessage {
        let subject = FabricSubjects.host(from: NodeID(member.publicKey))
        do throws(NATSError) {
            let answer = try await connection.request(
                subject, payload: MemberSignature.sign(message.content, for: subject, by: member),
                headers: headers(of: message), timeout: patience)
            return HostMessage(answer.payload, escrow: escrow(in: answer), hostPushes: answer.header(pushHeader) == "1")
        } catch {
            throw error.kind == .noResponders
                ? FabricError(.nobody, "no broker host is connected to this broker") : FabricError(error)
        }
    }

    /// Whether a login works, as soon as the broker knows of it.
    package static func tryLogin(_ broker: NATSSettings, attempts: Int = 20) async throws(FabricError) {
        var insistent = broker
        insistent.refusals = nil
        for attempt in 1... {
            do throws(NATSError) {
                await (try NATSConnection.connect(insistent)).close()
                broker.refusals?.forget()
                return
            } catch {
                guard error.kind == .authorizationViolation, attempt < attempts else { throw FabricError(error) }
            }
            do { try await Task.sleep(for: .milliseconds(250)) } catch { throw .cancelled }
        }
    }
}
