import QuloudCore
import QuloudServices
import QuloudTestKit
import Testing

@testable import QuloudDaemon

struct CardFilesTests {
    private let folder: TestFolder
    init() throws { folder = try TestFolder() }

    private func complaint(_ body: () async throws -> Void) async -> Failure? {
        do {
            try await body()
            return nil
        } catch { return error as? Failure }
    }

    @Test func aCardIsReadAsItWasWritten() async throws {
        let file = RawText(folder.path + "/card")
        try await CardFiles.onDisk.write(file, [1, 2, 3])
        #expect(try await CardFiles.onDisk.read(file) == [1, 2, 3])
    }

    @Test func aCardReplacesNoFile() async throws {
        let file = RawText(folder.path + "/card")
        try await CardFiles.onDisk.write(file, [1])
        let failure = await complaint { try await CardFiles.onDisk.write(file, [2]) }
        #expect(failure?.message.contains("already exists") == true && failure?.hint != nil)
        #expect(try await CardFiles.onDisk.read(file) == [1])
    }

    @Test func aFolderThatIsMissingIsNamed() async throws {
        let file = RawText(folder.path + "/nowhere/card")
        let failure = await complaint { try await CardFiles.onDisk.write(file, [1]) }
        #expect(failure?.message.contains(file.text) == true && failure?.hint != nil)
    }
}
