import Foundation
import QuloudBFV
import QuloudCore
import QuloudCrypto
import QuloudSharing
import QuloudSystem
import QuloudTestKit
import Testing

@testable import QuloudRooms

@Suite struct EngineTests {
    /// A virtual environment whose Python is this shell script.
    private func withEngine(
        _ script: String, timeout: Duration = .seconds(600), _ body: (BFVProgram) async throws -> Void
    )
        async throws
    {
        try await withTemporaryFolder { folder in
            try FileManager.default.createDirectory(atPath: folder + "/bin", withIntermediateDirectories: false)
            try Data().write(to: URL(filePath: folder + "/pyvenv.cfg"))
            // A file that this process writes could still be open in a forked child, and could not be run then.
            var write = ConfinedRun(
                "/bin/sh", ["-c", "/bin/cat >\"$0\" && /bin/chmod +x \"$0\"", folder + "/bin/python"])
            (write.input, write.timeout) = (Array("#!/bin/sh\n\(script)\n".utf8), .seconds(600))
            try #require(try await write.run().isSuccess)
            try await body(BFVProgram(folder: folder, otherwise: folder, timeout: timeout))
        }
    }

    @Test func withoutAnEngineOnlyThePINIsRefused() async throws {
        try await withTemporaryFolder { folder in
            let absent = BFVProgram(folder: folder, otherwise: folder, timeout: .seconds(600))
            try await Survey.with(.counted) { _, village in
                for member in village.members { member.engine.value = absent }
            } _: { room, village throws in
                #expect(try await room.result(village.mia) == Survey.counts)
                #expect(try await refusal { try await village.put(PlainTable([(0, 1)])) } == .engineMissing)
            }
            try await Survey.with(.enrolling, plan: { plan, _ in plan.terms.needsPIN = true }) { room, village in
                village.mia.engine.value = absent
                let error = await #expect(throws: RoomError.self) { try await room.join(village.mia) }
                #expect(error?.name == .engineMissing && error?.failure.hint == "run `quloud bfv setup`")
            }
        }
    }

    @Test(arguments: [
        ("kill -9 $$", "signal 9"), ("exit 3", "status 3"), ("echo garbage", "cannot be read"), (":", "cannot be read"),
    ])
    func aBrokenEngineFailsOnlyItsRequest(script: String, detail: String) async throws {
        try await withEngine(script) { engine in
            // More requests than may run at once, so a place that is not given back would block.
            for _ in 0..<3 {
                let error = await #expect(throws: RoomError.self) { try await BFV(engine).selfTest() }
                #expect(
                    error?.name == .engineFailed && error?.detail.contains(detail) == true, "\(error?.detail ?? "")")
            }
        }
    }

    @Test func aHangingEngineIsEnded() async throws {
        try await withEngine("exec /bin/sleep 3600", timeout: .seconds(1)) { engine in
            let error = await #expect(throws: RoomError.self) { try await BFV(engine).selfTest() }
            #expect(error?.name == .engineFailed && error?.detail.contains("did not finish") == true)
        }
    }

    @Test func answersOfTheWrongShapeAreRefused() async throws {
        let (ok, empty) = (Array("ok".utf8), Blob([]))
        let keys = BFVKeys(parameters: .pin, secret: empty, key: empty, relinearisation: empty)
        let frames: [[[UInt8]]] = [
            [], [ok], [ok, [1]], [ok, [1], [2]], [[1], [2]], [Array("error".utf8), [0x1B, 0xFF]],
        ]
        for answer in frames.map(EngineFrame.encode) + [[0xFF, 0xFF, 0xFF, 0xFF]] {
            let bfv = BFV(FixedEngine(answer: answer))
            #expect(try await refusal { try await bfv.selfTest() } == .engineFailed)
            #expect(try await refusal { try await bfv.keys(.pin) } == .engineFailed)
            #expect(try await refusal { try await bfv.decrypt([empty], with: keys) } == .engineFailed)
        }
    }

    @Test(.needsEngine) func theRealEngineRefusesGarbage() async throws {
        let (bfv, garbage) = (RealEngine.bfv, Blob(SeededEntropy(seed: 1).bytes(1000)))
        let challenge = PINChallenge(seed: Bytes32())
        #expect(try await refusal { try await bfv.challenge(challenge, on: garbage, under: garbage) } == .engineFailed)
        #expect(
            try await refusal { try await bfv.evaluate([garbage], on: [garbage, garbage], relinearisation: []) }
                == .engineFailed)
    }

    @Test func aSocketCarriesALargeRequestAndFailsCleanly() async throws {
        try await withTemporaryFolder { folder in
            let (path, request) = (folder + "/engine", [UInt8](repeating: 7, count: 1 << 20))
            let engine = EngineSocket(path: path, timeout: .seconds(600))
            #expect(try await refusal { try await engine.exchange(request) } == .engineFailed)

            let listener = try listening(at: path)
            defer { close(listener) }
            Thread.detachNewThread {
                let echoing = FileHandle(fileDescriptor: accept(listener, nil, nil))
                try? echoing.write(contentsOf: echoing.readToEnd() ?? Data())
                try? echoing.close()
                close(accept(listener, nil, nil))
            }
            let isEchoed = try await engine.exchange(request) == request
            #expect(isEchoed)
            #expect(try await refusal { try await engine.exchange(request) } == .engineFailed)
            // Nobody accepts this one.
            let impatient = EngineSocket(path: path, timeout: .seconds(1))
            #expect(try await refusal { try await impatient.exchange([1]) } == .engineFailed)
        }
    }

    private func listening(at path: String) throws -> Int32 {
        let listener = socket(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        var address = sockaddr_un()
        address.sun_family = sa_family_t(AF_UNIX)
        try #require(path.utf8.count < MemoryLayout.size(ofValue: address.sun_path))
        withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: path.utf8) }
        let status = withUnsafePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                bind(listener, $0, socklen_t(MemoryLayout<sockaddr_un>.size))
            }
        }
        try #require(status == 0 && listen(listener, 4) == 0)
        return listener
    }
}
