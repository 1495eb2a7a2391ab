import QuloudBFV
import QuloudCore
import QuloudCrypto
import QuloudSharing
import QuloudSystem
import QuloudTestKit
import Synchronization
import Testing

@testable import QuloudRooms

final class Box<Value: Sendable>: Sendable {
    private let kept: Mutex<Value>

    init(_ value: Value) { kept = Mutex(value) }

    var value: Value {
        get { kept.withLock { $0 } }
        set { kept.withLock { $0 = newValue } }
    }

    func change<Result: Sendable>(_ work: (inout Value) -> Result) -> Result { kept.withLock { work(&$0) } }
}

struct MemoryStore: RoomStore {
    let village: Village
    let member: Member

    func names() async throws -> [String] { member.logs.value.keys.sorted() }

    func append(_ entries: [(kind: String, bytes: [UInt8])], to log: String) async throws {
        try village.passCrashPoint(of: member)
        member.logs.change { $0[log, default: []] += entries.map(\.bytes) }
        try village.passCrashPoint(of: member)
    }

    func entries(of log: String, after position: Int, limit: Int) async throws -> [(position: Int, bytes: [UInt8])] {
        // Short pages, so that readers have to turn them.
        zip(1..., member.logs.value[log] ?? []).dropFirst(position).prefix(min(limit, 5)).map { ($0, $1) }
    }

    func upload(_ log: String) async throws {
        if village.areHoldersAway.value { throw Failure(.partly, "no holder answers") }
        member.uploaded.change { $0[log] = member.logs.value[log] }
    }
}

struct MemoryLine: RoomLine {
    let village: Village
    let member: Member

    func members() async throws -> Set<NodeID> { Set(village.members.map(\.id)).subtracting([member.id]) }

    func name(of node: NodeID) -> String? { village.members.first { $0.id == node }?.name }

    func send(_ step: some Step, to node: NodeID, timeout: Duration) async throws -> StepAnswer? {
        guard !member.isDown.value else { throw Village.Crash() }
        guard let other = village.members.first(where: { $0.id == node }), !other.isDown.value else { return nil }
        let arrived = try type(of: step).init(encoded: step.encoded)
        village.traffic.change { $0.append(.init(from: member.name, to: other.name, step: arrived)) }
        let answer = try await other.conduct.value(arrived) { [village, member] step in
            await StepRouter(village[other]).answer(step, from: member.card, at: member.id)
        }
        return other.isDown.value ? nil : try answer.map { try StepAnswer(encoded: $0.encoded) }
    }
}

/// A version's name is also its share's id and code.
struct MemoryFiles: TableFiles {
    let village: Village
    let member: Member

    func store(_ table: String, next: @escaping @Sendable () async throws -> [UInt8]?) async throws
        -> (version: String, isProtected: Bool)
    {
        var bytes: [UInt8] = []
        while let part = try await next() { bytes += part }
        let version = "\(table)/\(Blob(bytes).digest.hex)"
        village.files.change { $0[version] = bytes }
        return (version, true)
    }

    func share(_ version: String, of table: String) async throws -> (id: String, code: Blob) {
        (version, Blob(Array(version.utf8)))
    }

    func isShared(_ id: String) async throws -> Bool { village.files.value[id] != nil }

    func remove(_ table: String, keeping version: String?) async throws -> Int {
        village.files.change { files in
            let old = files.keys.filter { $0.hasPrefix(table + "/") && $0 != version }
            for version in old { files[version] = nil }
            return old.count
        }
    }

    func open(_ code: Blob) async throws -> Read {
        guard let bytes = village.files.value[String(decoding: code.bytes, as: UTF8.self)] else {
            throw Failure(.notFound, "the share has ended")
        }
        return { Array(bytes.dropFirst($0.offset).prefix($0.count)) }
    }
}

/// The real engine, whose self-test runs only once.
struct RealEngine: BFVEngine {
    static let folder = Environment.all()["QULOUD_TEST_BFV"]
    static let program = BFVProgram(folder: folder ?? "/nonexistent", otherwise: "", timeout: .seconds(600))
    static let bfv = BFV(RealEngine())
    private static let selfTest = EngineFrame.encode([Array("selftest".utf8)])
    private static let tested = Task { try await program.exchange(selfTest) }

    /// Gets the name of each request.
    var note: @Sendable (String) -> Void = { _ in }

    func exchange(_ request: [UInt8]) async throws(RoomError) -> [UInt8] {
        note(String(decoding: request.dropFirst(8).prefix(Int(request[7])), as: UTF8.self))
        if request == Self.selfTest, let answer = try? await Self.tested.value { return answer }
        return try await Self.program.exchange(request)
    }
}

struct FixedEngine: BFVEngine {
    let answer: [UInt8]

    func exchange(_ request: [UInt8]) async throws(RoomError) -> [UInt8] { answer }
}

extension Trait where Self == ConditionTrait {
    static var needsEngine: Self { .enabled(if: RealEngine.folder != nil, "QULOUD_TEST_BFV is not set") }
}

/// The name of the `RoomError` that `work` throws; nil if it succeeds.
func refusal<Value>(_ work: () async throws -> Value) async throws -> RoomError.Name? {
    do {
        _ = try await work()
        return nil
    } catch let error as RoomError {
        return error.name
    }
}

let testsFolder = Checkout.path("Tests")
