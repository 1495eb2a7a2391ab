import Glibc
import QuloudSystem
import Testing

@testable import QuloudConfiguration
@testable import QuloudDaemon

/// A folder that goes away with its last user.
private final class Folder: Sendable {
    let path: String

    init() throws {
        var template = Array("/tmp/quloud-configuration-XXXXXX".utf8CString)
        try #require(mkdtemp(&template) != nil)
        path = String(decoding: template.dropLast().map(UInt8.init(bitPattern:)), as: UTF8.self)
    }

    deinit {
        for name in ["node.toml", "secret", "fifo"] { unlink("\(path)/\(name)") }
        rmdir(path)
    }

    func write(_ text: String, to name: String, mode: mode_t = 0o600) throws -> String {
        let file = "\(path)/\(name)"
        let descriptor = open(file, O_WRONLY | O_CREAT | O_TRUNC, 0o600)
        try #require(descriptor >= 0)
        defer { close(descriptor) }
        let bytes = Array(text.utf8)
        try #require(Glibc.write(descriptor, bytes, bytes.count) == bytes.count)
        try #require(fchmod(descriptor, mode) == 0)
        return file
    }
}

@Suite struct ConfigurationFilesTests {
    private let folder: Folder
    private let paths: ConfigurationPaths

    init() throws {
        folder = try Folder()
        paths = ConfigurationPaths(home: "/nonexistent", workingDirectory: folder.path, isOfMachine: false)
    }

    @Test func theFileInTheWorkingDirectoryIsFound() throws {
        let path = try folder.write("[node]\ndata_dir = \"d\"\n", to: "node.toml")
        let loaded = try ConfigurationLoader.load(config: nil, environment: [:], paths: paths)
        #expect(loaded.file == path)
        #expect(loaded.configuration.node.dataDirectory == folder.path + "/d")
    }

    /// `sudo quloud status` in somebody's folder must not run that somebody's commands.
    @Test(.enabled(if: geteuid() == 0)) func rootTakesNoFileThatOthersLaidOut() throws {
        let path = try folder.write("", to: "node.toml")
        #expect(try ConfigurationLoader.locate(config: nil, environment: [:], paths: paths) == path)
        let refused = FileReadError(path: path, reason: .notOfRoot)
        func isRefused() {
            #expect(throws: refused) { try ConfigurationLoader.locate(config: nil, environment: [:], paths: paths) }
        }
        try #require(chown(path, 65534, 0) == 0)
        isRefused()
        // Others can put another in its place.
        try #require(chown(path, 0, 0) == 0 && chown(folder.path, 65534, 0) == 0)
        isRefused()
        #expect(try ConfigurationLoader.locate(config: path, environment: [:], paths: paths) == path)
    }

    @Test func aNamedFileWinsOverTheVariableWinsOverTheSearch() throws {
        _ = try folder.write("", to: "node.toml")
        let environment = ["QULOUD_CONFIG": "from-variable"]
        #expect(
            try ConfigurationLoader.locate(config: "x", environment: environment, paths: paths) == folder.path + "/x")
        #expect(
            try ConfigurationLoader.locate(config: nil, environment: environment, paths: paths)
                == folder.path + "/from-variable")
    }

    @Test func aNamedFileThatIsMissingIsAnError() throws {
        let error = #expect(throws: FileReadError.self) {
            try ConfigurationLoader.load(config: "gone.toml", environment: [:], paths: paths)
        }
        #expect(error?.description == "cannot read \(folder.path)/gone.toml: no such file or directory")
    }

    @Test func problemsNameTheFileAsTheUserKnowsIt() throws {
        _ = try folder.write("x = 1", to: "node.toml")
        let error = #expect(throws: ConfigurationError.self) {
            try ConfigurationLoader.load(config: nil, environment: [:], paths: paths)
        }
        #expect(error?.description == "node.toml:1: x: unknown key")
    }

    @Test func filesThatAreTooLargeOrNoFilesAreRefused() throws {
        let large = try folder.write(String(repeating: "#", count: 101), to: "node.toml")
        #expect(throws: FileReadError(path: large, reason: .tooLarge(sizeMax: 100))) {
            try BoundedFile.read(large, sizeMax: 100)
        }
        #expect(throws: FileReadError(path: folder.path, reason: .notRegular)) {
            try BoundedFile.read(folder.path, sizeMax: 100)
        }
        let fifo = folder.path + "/fifo"
        try #require(mkfifo(fifo, 0o600) == 0)
        #expect(throws: FileReadError(path: fifo, reason: .notRegular)) { try BoundedFile.read(fifo, sizeMax: 100) }
    }

    @Test(arguments: [0o600, 0o400, 0o700])
    func aSecretThatOnlyItsOwnerCanAccessIsRead(mode: mode_t) throws {
        let path = try folder.write("s3cret", to: "secret", mode: mode)
        try BoundedFile.checkSecret(path)
        #expect(try BoundedFile.readSecret(path) == Array("s3cret".utf8))
    }

    @Test(arguments: [0o640, 0o604, 0o610, 0o602])
    func aSecretThatOthersCanAccessIsRefused(mode: mode_t) throws {
        let path = try folder.write("s3cret", to: "secret", mode: mode)
        let error = #expect(throws: FileReadError.self) { try BoundedFile.readSecret(path) }
        #expect(throws: FileReadError.self) { try BoundedFile.checkSecret(path) }
        let digits = "0" + String(mode, radix: 8)
        #expect(error?.description == "refusing to use \(path): other users can access it (mode \(digits))")
        #expect(error?.hint == "chmod 600 \(path)")
    }

    /// As systemd hands over a credential: the mode then reads 0440.
    @Test(arguments: [(0, 0, true), (1, 0, false), (0, 4, false)] as [(UInt32, UInt8, Bool)])
    func anACLMayAdmitThisUserAlone(otherUser: UInt32, group: UInt8, isRead: Bool) throws {
        let path = try folder.write("s3cret", to: "secret", mode: 0o400)
        let nobody: [UInt8] = [255, 255, 255, 255]
        let user = withUnsafeBytes(of: (geteuid() + otherUser).littleEndian) { Array($0) }
        let entries: [[UInt8]] = [
            [2, 0, 0, 0], [1, 0, 4, 0], nobody, [2, 0, 4, 0], user, [4, 0, group, 0], nobody, [16, 0, 4, 0], nobody,
            [32, 0, 0, 0], nobody,
        ]
        try FileDescriptor.open(Array(path.utf8), O_RDONLY)
            .setXattr(Array("system.posix_acl_access".utf8), entries.flatMap(\.self))
        #expect(((try? BoundedFile.readSecret(path)) != nil) == isRead)
    }

    @Test func anEmptySecretIsRefused() throws {
        let path = try folder.write("", to: "secret")
        #expect(throws: FileReadError(path: path, reason: .empty)) { try BoundedFile.readSecret(path) }
    }
}
