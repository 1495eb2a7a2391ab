import Glibc
import QuloudCore
import QuloudSystem

extension SystemPath {
    /// As the system wants it: `/` is empty in the core.
    package var forSystem: [UInt8] { isEmpty ? [UInt8(ascii: "/")] : self }

    /// The directory that holds the last name, and that name. A path without a slash lies in `.`.
    var parentAndName: (parent: [UInt8], name: [UInt8]) {
        guard let slash = lastIndex(of: UInt8(ascii: "/")) else { return ([UInt8(ascii: ".")], self) }
        return (Array(self[..<slash]), Array(self[(slash + 1)...]))
    }

    /// For messages.
    var text: String { PathText.text(forSystem) }
}

/// A name that nothing else uses: `prefix` and 16 random hexadecimal digits.
func temporaryName(_ prefix: String) -> [UInt8] {
    let digits = Array("0123456789abcdef".utf8)
    return Array(prefix.utf8) + systemRandomBytes(8).flatMap { [digits[Int($0 >> 4)], digits[Int($0 & 15)]] }
}

/// Opens the directory at `path`, made with its parents where missing. Each new name is made durable.
func openMakingDirectories(_ path: [UInt8], mode: UInt16 = 0o700, forRoot: Bool = false) throws(Errno) -> FileDescriptor
{
    do {
        return try FileDescriptor.open(path.forSystem, O_RDONLY | O_DIRECTORY)
    } catch  where error.code == ENOENT {
        let (parentPath, name) = path.parentAndName
        // A path that ends in nothing has no name that could be made.
        guard !name.isEmpty else { throw error }
        let parent = try openMakingDirectories(parentPath, mode: mode, forRoot: forRoot)
        do {
            try parent.makeDirectory(name, mode: mode_t(mode))
            if forRoot, let made = try? parent.openDirectory(name), let found = try? made.status(),
                found.user == geteuid()
            {
                // A group that the parent has passed on stays.
                try? made.setOwner(user: 0, group: found.group == getegid() ? 0 : nil)
            }
            // The umask is that of the node, which keeps its own files private. An inherited setgid bit stays.
            if let made = try? parent.openDirectory(name), let found = try? made.status().permissions,
                found & mode != mode
            {
                try? made.setPermissions(found | mode)
            }
        } catch  where error.code == EEXIST {
            // Someone else made it just now, or it is a link that points nowhere: opening tells.
        }
        try parent.sync()
        return try FileDescriptor.open(path, O_RDONLY | O_DIRECTORY)
    }
}
