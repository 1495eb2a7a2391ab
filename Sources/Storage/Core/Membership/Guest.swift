import QuloudCrypto

/// The way from a guest to whoever opens the door of a broker.
package protocol DoorLine: Sendable {
    /// - Throws: `.nobody` when nobody opens, `.timeout`.
    func ask(_ message: [UInt8]) async throws(FabricError) -> [UInt8]
}

/// Somebody who was told a code, and comes to join.
package struct Guest: Sendable {
    private let code: InviteCode
    private let channel: JoinChannel
    private let node: NodeKeys
    private let card: GuestCard

    /// - Parameter login: the key that the node will log in with.
    package init(_ code: InviteCode, over channel: JoinChannel, as node: NodeKeys, login: Bytes32) {
        (self.code, self.channel, self.node) = (code, channel, node)
        card = GuestCard(node: node.id, login: login)
    }

    /// - Throws: `JoinError`, `FabricError`.
    package func join(over line: any DoorLine) async throws -> Welcome {
        let visit = RandomSource.bytes(JoinHello.visitCount)
        let exchange = try CPace(secret: code.secret, channel: channel.bytes, session: visit)
        let hello = JoinHello(visit: visit, invitation: code.number, share: exchange.message.share)
        let share = try await ask(hello.encoded, expecting: .joinShare, over: line) { try $0.bytes32() }
        let keys: VisitKeys
        do {
            keys = VisitKeys(try exchange.key(asInitiatorWith: CPace.Message(share: share)), hello, host: share)
        } catch { throw JoinError.garbled }
        var writer = WireWriter(.joinCard, capacity: 512)
        writer.put(raw: visit)
        writer.put(long: try keys.seal(card, by: node.identity))
        let answer = try await ask(writer.bytes, expecting: .joinWelcome, over: line) { try $0.long(limit: 4096) }
        do { return try keys.welcome(answer) } catch { throw JoinError.wrongCode }
    }

    private func ask<Value>(
        _ message: [UInt8], expecting kind: MessageKind, over line: any DoorLine,
        read: (inout WireReader) throws -> Value
    ) async throws -> Value {
        let answer: [UInt8]
        do throws(FabricError) {
            answer = try await line.ask(message)
        } catch {
            switch error.kind {
            case .nobody, .timeout: throw JoinError.nobody
            // The broker hears guests only while an invitation is open.
            case .denied: throw JoinError.notInvited
            default: throw error
            }
        }
        if var refusal = try? WireReader(answer, expecting: .joinRefusal) {
            throw (try? refusal.integer(UInt8.self)) == JoinRefusal.wrongCode.rawValue
                ? JoinError.wrongCode : JoinError.notInvited
        }
        do {
            var reader = try WireReader(answer, expecting: kind)
            return try read(&reader)
        } catch { throw JoinError.garbled }
    }
}

package enum JoinRefusal: UInt8 {
    case notInvited = 1
    case wrongCode = 2

    package var encoded: [UInt8] {
        var writer = WireWriter(.joinRefusal, capacity: 8)
        writer.put(rawValue)
        return writer.bytes
    }
}
