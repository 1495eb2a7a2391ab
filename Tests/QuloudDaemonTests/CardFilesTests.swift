import FoundationEssentials
import QuloudCore
import QuloudCrypto
import QuloudServices
import QuloudTestKit
import Testing

@testable import QuloudDaemon
@testable import QuloudOwner

struct CardFilesTests {
    private let folder: TestFolder
    init() throws { folder = try TestFolder() }

    private func complaint(_ body: () async throws -> Void) async -> Failure? {
        do {
            try await body()
            return nil
        } catch { return error as? Failure }
    }

    private static func header(chunks: Int) -> [UInt8] {
        var card = AuditCard(
            issued: Timestamp(seconds: 1), factors: [ProofFactors(seed: SecretBytes(count: 32) { _ in })])
        card.chunkCount = chunks
        var writer = WireWriter()
        card.write(to: &writer)
        return writer.bytes
    }

    private func create(_ file: RawText, chunks: Int = 0) async throws {
        _ = try await CardFiles.onDisk.create(file) { token in
            try await token.writeBlock(Self.header(chunks: chunks), 0)
            return AuditCard(issued: Timestamp(seconds: 1), factors: [])
        }
    }

    @Test func aCardOfAnySizeIsReadAsItWasWritten() async throws {
        let file = RawText(folder.path + "/card")
        _ = try await CardFiles.onDisk.create(file) { token in
            try await token.writeBlock([1, 2, 3], 3 << 30)
            return AuditCard(issued: Timestamp(seconds: 1), factors: [])
        }
        #expect(try await CardFiles.onDisk.open(file).readBlock(3 << 30, 100) == [1, 2, 3])
    }

    @Test func aCardReplacesNoFile() async throws {
        let file = RawText(folder.path + "/card")
        try await create(file)
        let failure = await complaint { try await create(file, chunks: 2) }
        #expect(failure?.message.contains("already exists") == true && failure?.hint != nil)
        #expect(try await CardFiles.onDisk.open(file).read { _, _ in }.chunkCount == 0)
        #expect(try FileManager.default.contentsOfDirectory(atPath: folder.path) == ["card"])
    }

    @Test func aCardThatFailsLeavesNoFile() async throws {
        await #expect(throws: Failure.interrupted) {
            try await CardFiles.onDisk.create(RawText(folder.path + "/card")) { token in
                try await token.writeBlock([1], 0)
                throw Failure.interrupted
            }
        }
        #expect(try FileManager.default.contentsOfDirectory(atPath: folder.path) == [])
    }

    @Test func aFolderThatIsMissingIsNamed() async throws {
        let file = RawText(folder.path + "/nowhere/card")
        let failure = await complaint { try await create(file) }
        #expect(failure?.message.contains(file.text) == true && failure?.hint != nil)
    }
}
