import Dispatch
import FoundationEssentials
import Glibc
import QuloudCore
import QuloudServices
import QuloudTestKit
import Testing

@testable import QuloudConfiguration
@testable import QuloudDaemon

@Suite struct ConfigurationEditTests {
    private let paths = ConfigurationTests.paths

    private func withFile(_ text: String, _ body: (String) throws -> Void) async throws {
        try await withTemporaryFolder { folder in
            let file = folder + "/node.toml"
            try Data(text.utf8).write(to: URL(filePath: file))
            try body(file)
        }
    }

    private func content(_ file: String) throws -> String {
        String(decoding: try BoundedFile.read(file, sizeMax: 1 << 20), as: UTF8.self)
    }

    @discardableResult
    private func change(_ file: String, _ body: (inout ConfigurationEdit) throws -> Void) throws -> Configuration {
        var edit = try ConfigurationEdit(file)
        try body(&edit)
        return try edit.save(paths)
    }

    private func key(_ name: String) throws -> ConfigurationKey {
        try ConfigurationKey.find(name, among: ConfigurationKey.all + ConfigurationKey.backupKeys)
    }

    private func setQuorum(_ toml: String, in file: String) throws {
        let quorum = try key("owner.quorum")
        try change(file) { try $0.set(quorum, to: toml) }
    }

    @Test(arguments: AwkwardText.all) func everyKeyKeepsAUsersTextOrRefusesIt(text: String) async throws {
        var kept = 0
        for key in ConfigurationKey.all {
            let value: ConfigurationValue
            switch key.kind {
            case .text: value = .text(text)
            case .list: value = .list([text, text])
            default: continue
            }
            try await withFile("# mine\n") { file in
                guard let saved = try? change(file, { try $0.set(key, to: key.text(value)) }) else {
                    let left = try content(file)
                    return #expect(left == "# mine\n", "\(key.path)")
                }
                #expect(key.read(saved) == value, "\(key.path)")
                kept += 1
            }
        }
        #expect(kept > 0)
    }

    @Test func editsAtTheSameTimeAllArrive() async throws {
        try await withFile("") { file in
            let (name, folders) = (try key("backup.name"), try key("backup.paths"))
            DispatchQueue.concurrentPerform(iterations: 16) { number in
                _ = try? change(file) { edit in
                    usleep(5000)
                    edit.append([(name, "\"set\(number)\""), (folders, "[\"/srv\"]")])
                }
            }
            #expect(try ConfigurationEdit(file).before(paths).backups.count == 16)
        }
    }

    @Test func aFullDiskIsNotBlamedOnPermissions() {
        #expect(ConfigurationEdit.hint(forWriteError: ENOSPC).hasPrefix("free some space"))
        #expect(ConfigurationEdit.hint(forWriteError: EACCES).hasSuffix("with sudo"))
    }

    private func mode(of path: String) -> mode_t {
        var status = stat()
        return lstat(path, &status) == 0 ? status.st_mode : 0
    }

    @Test func setsAreAddedChangedAndRemoved() async throws {
        let (name, folders, daily) = (try key("backup.name"), try key("backup.paths"), try key("keep.daily"))
        try await withFile("# Mine.\n") { file in
            try change(file) { edit in
                for title in ["a", "b", "c"] { edit.append([(name, "'\(title)'"), (folders, "'/a'")]) }
            }
            let sets = try change(file) { edit in
                try edit.set(daily, at: 2, to: "7")
                try edit.remove(ConfigurationKey.backup, at: 1)
            }.backups
            let text = try content(file)
            #expect(sets.map(\.name) == ["a", "c"])
            #expect(sets.map(\.keep.daily) == [0, 7])
            #expect(text.hasPrefix("# Mine.\n\n[[backup]]\nname = 'a'\n"))
        }
    }

    @Test func aValueTakesThePlaceOfItsDefaultInTheTemplates() async throws {
        for template in [
            ConfigurationTemplate.render(), try ConfigurationTemplate.render(overriding: [], paths: paths),
        ] {
            try await withFile(template) { file in
                try setQuorum("2", in: file)
                let text = try content(file)
                #expect(text == template.replacing("\n#replicas = 3\n", with: "\nreplicas = 2\n"))
            }
        }
    }

    @Test(arguments: [("[owner]\nquorum = 2\n", "9"), ("[owner\nquorum = 2\n", "1")])
    func anInvalidResultIsNotWritten(original: String, quorum: String) async throws {
        try await withFile(original) { file in
            #expect(throws: ConfigurationError.self) { try setQuorum(quorum, in: file) }
            let text = try content(file)
            #expect(text == original)
        }
    }

    @Test func aWrongValueCanBeCorrected() async throws {
        try await withFile("[owner]\nquorum = 9\n") { file in
            try setQuorum("2", in: file)
            let text = try content(file)
            #expect(text == "[owner]\nquorum = 2\n")
        }
    }

    @Test func anUnsupportedLayoutIsRefusedWithTheFileUnchanged() async throws {
        let original = "backup = [{ name = 'a', paths = '/a' }] # mine\n"
        try await withFile(original) { file in
            let failure = #expect(throws: Failure.self) {
                try change(file) { edit in try edit.remove(ConfigurationKey.backup, at: 0) }
            }
            let text = try content(file)
            #expect(failure?.kind == .usage)
            #expect(failure?.hint == "edit the file, then run `quloud reload`")
            #expect(text == original)
        }
    }

    @Test func undoRestoresEveryByte() async throws {
        let (original, quorum) = ("\u{FEFF}[owner]\r\nquorum = 3", try key("owner.quorum"))
        try await withFile(original) { file in
            var edit = try ConfigurationEdit(file)
            try edit.set(quorum, to: "2")
            try edit.save(paths)
            let saved = try content(file)
            try edit.undo()
            let restored = try content(file)
            #expect(saved == "[owner]\r\nquorum = 2\r\n")
            #expect(restored == original)
        }
    }

    @Test(arguments: [0o600, 0o640, 0o664])
    func theModeAndASymbolicLinkAreKept(permissions: mode_t) async throws {
        try await withFile("") { file in
            let link = file + ".link"
            let isPrepared = chmod(file, permissions) == 0 && symlink("node.toml", link) == 0
            try #require(isPrepared)
            try setQuorum("2", in: link)
            let (text, kept, isLink) = (try content(file), mode(of: file) & 0o777, mode(of: link) & S_IFMT == S_IFLNK)
            #expect(text == "[owner]\nreplicas = 2\n")
            #expect(kept == permissions)
            #expect(isLink)
        }
    }
}
