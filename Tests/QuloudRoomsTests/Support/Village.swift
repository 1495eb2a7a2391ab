import QuloudCore
import QuloudCrypto
import QuloudSharing
import QuloudTestKit
import Testing

@testable import QuloudRooms

func seed(_ number: UInt8) -> SecretBytes { SecretBytes(copying: [UInt8](repeating: number, count: 32)) }

final class Member: Sendable {
    /// Answers a step in the member's place, and may hand any step to the honest node.
    typealias Conduct =
        @Sendable (any Step, _ honest: @Sendable (any Step) async -> StepAnswer) async throws ->
        StepAnswer?

    static let honest: Conduct = { step, honest in await honest(step) }

    let name: String
    let node: NodeKeys
    let keys: ContactKeys
    let secret: SecretBytes
    let logs = Box<[String: [[UInt8]]]>([:])
    /// What a recovery would bring back.
    let uploaded = Box<[String: [[UInt8]]]>([:])
    let memory = Box(Participant.Memory())
    let engine = Box<any BFVEngine>(RealEngine())
    let conduct = Box(Member.honest)
    let isDown = Box(false)

    init(_ name: String, node: UInt8, owner: UInt8) throws {
        (self.name, self.node) = (name, try NodeKeys(secret: seed(node)))
        (keys, secret) = (try OwnerKeys(root: seed(100 + owner)).contact, seed(200 + owner))
    }

    var id: NodeID { node.id }
    var card: ContactCard { keys.card(of: name).card }

    func restart() { (memory.value, isDown.value) = (Participant.Memory(), false) }

    /// Changes each answer of one type on its way out.
    func falsify<Value: WireValue>(_: Value.Type, _ change: @escaping @Sendable (inout Value) throws -> Void) {
        conduct.value = { step, honest in
            let answer = await honest(step)
            guard case .reply(let reply) = answer, var value = try? Value(encoded: reply.bytes) else { return answer }
            try change(&value)
            return StepAnswer(value)
        }
    }
}

/// Ada hosts, Ben and Carl tally and evaluate, and the others respond. Mia's laptop is another node with her card.
final class Village: Sendable {
    struct Crash: Error {}

    struct Sent: Sendable {
        let from: String
        let to: String
        let step: any Step
    }

    let (ada, ben, carl, mia, noa, eve, laptop): (Member, Member, Member, Member, Member, Member, Member)
    let time = ManualTime()
    let traffic = Box<[Sent]>([])
    let files = Box<[String: [UInt8]]>([:])
    let areHoldersAway = Box(false)
    /// How many crash points are passed before a member dies at one.
    let fuse = Box(Int.max)

    static func with<Value>(_ body: (Village) async throws -> Value) async throws -> Value {
        let village = try Village()
        defer {
            for member in village.members {
                (member.conduct.value, member.engine.value) = (Member.honest, RealEngine())
            }
        }
        return try await body(village)
    }

    private init() throws {
        ada = try Member("ada", node: 1, owner: 1)
        ben = try Member("ben", node: 2, owner: 2)
        carl = try Member("carl", node: 3, owner: 3)
        mia = try Member("mia", node: 4, owner: 4)
        noa = try Member("noa", node: 5, owner: 5)
        eve = try Member("eve", node: 6, owner: 6)
        laptop = try Member("laptop", node: 7, owner: 4)
    }

    var members: [Member] { [ada, ben, carl, mia, noa, eve, laptop] }

    subscript(member: Member) -> Participant {
        var me = Participant(
            member.node, member.keys, named: member.name, secret: member.secret, time: time,
            store: MemoryStore(village: self, member: member), line: MemoryLine(village: self, member: member),
            files: MemoryFiles(village: self, member: member), engine: member.engine.value, memory: member.memory.value)
        me.evaluatesFor = ["ada"]
        return me
    }

    func passCrashPoint(of member: Member) throws {
        let isDue = fuse.change { left in
            left -= 1
            return left == -1
        }
        if isDue { member.isDown.value = true }
        if member.isDown.value { throw Crash() }
    }
}
