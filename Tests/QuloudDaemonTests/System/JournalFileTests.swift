import Foundation
import QuloudCore
import QuloudServices
import QuloudTestKit
import Testing

@testable import QuloudDaemon

@Suite struct JournalFileTests {
    private func event(_ number: Int64, _ text: String = "text") -> JournalEvent {
        JournalEvent(
            number: number, time: number, event: "e\(number % 40)", severity: .info, text: text,
            fields: ["n": .integer(1)])
    }

    @Test func aLineThatACrashCutOffTakesNoOtherWithIt() throws {
        let folder = try TestFolder()
        let directory = DataDirectory(path: folder.path)
        let file = JournalFile(directory)
        for number in 1...3 { file.append(event(Int64(number))) }
        file.flush()
        let handle = try #require(FileHandle(forWritingAtPath: directory.events))
        try handle.truncate(atOffset: try handle.seekToEnd() - 10)
        file.append(event(4))
        file.flush()
        #expect(JournalFile(directory).read().map(\.number) == [1, 2, 4])
    }

    @Test func itDoesNotGrowWithoutEnd() throws {
        let folder = try TestFolder()
        let directory = DataDirectory(path: folder.path)
        let file = JournalFile(directory)
        let text = String(repeating: "x", count: 4000)
        for number in 1...1500 { file.append(event(Int64(number), text)) }
        file.flush()
        let size = try #require(FileManager.default.attributesOfItem(atPath: directory.events)[.size] as? Int)
        #expect(size < 5 << 20)
        #expect(file.read().last?.number == 1500)
    }
}
