import Glibc
import QuloudCore
import QuloudFiles
import QuloudSystem

/// This program as the restore helper. systemd or the image's entry point starts it as root, not a person.
package enum HelperService {
    private static let option = "--helper-service"
    /// It is outside /etc/quloud, which the node may change.
    static let foldersFile = "/etc/quloud-helper.conf"

    /// `--helper-service USER` serves that user's connection on standard input. `--helper-service --listen FOLDER...`
    /// serves all who can open root's socket, and also allows those folders.
    /// - Returns: the exit status; nil if this process is no helper.
    package static func run() -> Int32? {
        let words = ProcessArguments.all().dropFirst().map { String(decoding: $0, as: UTF8.self) }
        guard words.first == option, words.count >= 2 else { return nil }
        umask(0o077)
        guard words[1] == "--listen" else {
            serve(FileDescriptor(STDIN_FILENO), for: words[1], allowing: [])
            return 0
        }
        do { try listen(allowing: words.dropFirst(2).map { RawText($0) }) } catch {
            print("cannot listen at \(HelperClient.socketPath): \(error)")
        }
        return 1
    }

    private static var state: HelperState { HelperState(folder: HelperState.packagedFolder) }

    private static func listen(allowing more: [RawText]) throws(Errno) {
        unlink(HelperClient.socketPath)
        let listener = try FileDescriptor.listen(atUnix: HelperClient.socketPath)
        try SystemThread.start {
            while true {
                state.tidy()
                sleep(86_400)
            }
        }
        while true {
            let socket = try listener.acceptStream()
            try SystemThread.start { serve(socket, for: nil, allowing: more) }
        }
    }

    private static func serve(_ socket: FileDescriptor, for name: String?, allowing more: [RawText]) {
        HelperSession.serve(socket, state: state) { (user, group) throws(TreeError) in
            let accounts = MachineAccounts()
            guard name == nil || accounts.users.contains(where: { $0.name == name && $0.number == user }) else {
                throw TreeError(.denied, "the restore helper serves only the node's user")
            }
            let standIn = accounts.users.first { $0.name == RestoreFence.standInName }?.number ?? RestoreFence.nobody
            var fence = RestoreFence(folders: try folders() + more, caller: user, standIn: standIn)
            fence.callerGroups = [group] + accounts.groups(of: user)
            let found = HomeFolders(named: accounts.users.map { Array($0.home.utf8) })
            (fence.homes, fence.loginPlaces) = (found.homes, found.loginPlaces)
            return fence
        }
    }

    private static func folders() throws(TreeError) -> [RawText] {
        let text: [UInt8]
        do throws(Errno) {
            let file = try FileDescriptor.open(Array(foldersFile.utf8), O_RDONLY)
            let status = try file.status()
            guard status.user == 0, status.permissions & 0o022 == 0 else {
                throw Errno(EPERM, "others than root can change it")
            }
            text = try file.readToEnd(sizeMax: 1 << 20)
        } catch {
            guard error.code == ENOENT else { throw TreeError(.denied, "cannot use \(foldersFile): \(error)") }
            return RestoreFence.usualFolders
        }
        var folders: [RawText] = []
        for line in TextFile.text(text).split(whereSeparator: \.isNewline) {
            let folder = String(line.drop(while: \.isWhitespace).reversed().drop(while: \.isWhitespace).reversed())
            guard !folder.isEmpty, !folder.hasPrefix("#") else { continue }
            let path = SystemPath.normalised(Array(folder.utf8))
            guard folder.hasPrefix("/"), !path.isEmpty else {
                throw TreeError(.denied, "\(foldersFile): \"\(folder)\" is not an absolute path below /")
            }
            folders.append(RawText(bytes: path))
        }
        return folders
    }
}

/// The local accounts, from their files: the C library's lists are not safe on several threads.
private struct MachineAccounts {
    let users: [(name: String, number: UInt32, home: String)] = Self.rows("/etc/passwd").compactMap { row in
        row.count >= 6 ? UInt32(row[2]).map { (row[0], $0, row[5]) } : nil
    }

    func groups(of user: UInt32) -> [UInt32] {
        let name = users.first { $0.number == user }?.name
        return Self.rows("/etc/group").filter {
            $0.count >= 4 && $0[3].split(separator: ",").contains { String($0) == name }
        }
        .compactMap { UInt32($0[2]) }
    }

    private static func rows(_ file: String) -> [[String]] {
        let text = String(decoding: (try? AtomicFile.read(Array(file.utf8), sizeMax: 16 << 20)) ?? [], as: UTF8.self)
        return text.split(separator: "\n").map {
            $0.split(separator: ":", omittingEmptySubsequences: false).map(String.init)
        }
    }
}
