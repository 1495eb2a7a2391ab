import Glibc
import QuloudCore
import QuloudServices
import QuloudSystem

/// Why a file could not be read. Never says what is in it.
package struct FileReadError: Error, Sendable, Equatable, CustomStringConvertible {
    /// What is in the way.
    package enum Reason: Sendable, Equatable {
        /// errno
        case system(CInt)
        case notRegular
        case tooLarge(sizeMax: Int)
        case foreignOwner
        /// Root found it where somebody else can write.
        case notOfRoot
        /// The permission bits it has.
        case openToOthers(mode: UInt32)
        case empty
    }

    /// As it was opened.
    package let path: String
    /// What is in the way.
    package let reason: Reason

    package init(path: String, reason: Reason) {
        self.path = path
        self.reason = reason
    }

    /// One line with path and reason.
    package var description: String {
        switch reason {
        case .system(let code): "cannot read \(path): \(Self.text(of: code))"
        case .notRegular: "cannot read \(path): not a regular file"
        case .tooLarge(let sizeMax): "cannot read \(path): larger than \(ByteSize.text(sizeMax))"
        case .foreignOwner: "refusing to use \(path): it belongs to another user"
        case .notOfRoot: "refusing to use \(path) as root: other users can modify it"
        case .openToOthers(let mode): "refusing to use \(path): other users can access it (mode \(Self.octal(mode)))"
        case .empty: "cannot use \(path): it is empty"
        }
    }

    /// What to do about it.
    package var hint: String {
        switch reason {
        case .system(ENOENT), .system(ENOTDIR): "check the path"
        case .system(EACCES), .system(EPERM): "give this user read permission, or run quloud as a user that has it"
        case .system: "check the path and the disk"
        case .notRegular, .tooLarge: "check that this is the right file"
        case .openToOthers: "chmod 600 \(Wording.argument(path))"
        case .foreignOwner: "change the file's owner to root or to the user that runs quloud"
        case .notOfRoot:
            "run the command from another folder, or pass `--config \(Wording.argument(path))` if you trust the file"
        case .empty: "put the secret in the file, or specify another file"
        }
    }

    private static func octal(_ mode: UInt32) -> String {
        let digits = String(mode, radix: 8)
        return String(repeating: "0", count: max(0, 4 - digits.count)) + digits
    }

    private static func text(of code: CInt) -> String {
        var buffer = [CChar](repeating: 0, count: 128)
        guard strerror_r(code, &buffer, buffer.count) == 0 else { return "error \(code)" }
        let bytes = buffer.prefix { $0 != 0 }.map(UInt8.init(bitPattern:))
        return String(decoding: bytes, as: UTF8.self).lowercased()
    }
}

extension FileReadError: ExplainedError {
    package var failure: Failure { Failure(.failed, description, hint: hint) }
}

/// Reads files that are small by nature. Blocking, but short.
package enum BoundedFile {
    /// The whole of a regular file.
    package static func read(_ path: String, sizeMax: Int) throws(FileReadError) -> [UInt8] {
        try read(path, sizeMax: sizeMax) { _ in nil }
    }

    /// The file of a secret: it belongs to this user or to root, and nobody else has access.
    package static func readSecret(_ path: String, sizeMax: Int = 64 << 10) throws(FileReadError) -> [UInt8] {
        let bytes = try read(path, sizeMax: sizeMax, check: { complaint(about: $0, at: path) })
        if bytes.isEmpty { throw FileReadError(path: path, reason: .empty) }
        return bytes
    }

    /// The same checks, for a secret that is too large to read at once.
    package static func openSecret(_ path: String) throws(FileReadError) -> FileDescriptor {
        try openRegular(path) { complaint(about: $0, at: path) }
    }

    /// Checks owner and mode of the file of a secret without reading it.
    package static func checkSecret(_ path: String) throws(FileReadError) {
        var status = stat()
        guard stat(path, &status) == 0 else { throw FileReadError(path: path, reason: .system(errno)) }
        if let reason = complaint(about: status, at: path) { throw FileReadError(path: path, reason: reason) }
    }

    /// Whether something is at `path`; throws when that cannot be told.
    package static func exists(_ path: String) throws(FileReadError) -> Bool {
        var status = stat()
        if stat(path, &status) == 0 { return true }
        let code = errno
        if code == ENOENT || code == ENOTDIR { return false }
        throw FileReadError(path: path, reason: .system(code))
    }

    /// Whether nobody but root decides what is in a file: neither by writing it nor by putting another in its place.
    static func isOfRoot(_ path: String) -> Bool {
        let folder = String(path[..<(path.lastIndex(of: "/") ?? path.startIndex)])
        var (file, link, directory) = (stat(), stat(), stat())
        guard stat(path, &file) == 0, lstat(path, &link) == 0, stat(folder.isEmpty ? "/" : folder, &directory) == 0
        else { return false }
        let isSticky = directory.st_mode & S_ISVTX != 0
        return link.st_uid == 0 && isOfRoot(file) && (isOfRoot(directory) || isSticky && directory.st_uid == 0)
    }

    private static func isOfRoot(_ status: stat) -> Bool {
        status.st_uid == 0 && status.st_mode & 0o002 == 0 && (status.st_mode & 0o020 == 0 || status.st_gid == 0)
    }

    private static func complaint(about status: stat, at path: String) -> FileReadError.Reason? {
        if status.st_mode & S_IFMT != S_IFREG { return .notRegular }
        if status.st_uid != geteuid(), status.st_uid != 0 { return .foreignOwner }
        let isPrivate = status.st_mode & 0o077 == 0 || status.st_mode & 0o007 == 0 && admitsOnlyThisUser(path)
        return isPrivate ? nil : .openToOthers(mode: status.st_mode & 0o7777)
    }

    /// systemd hands a credential to its service through an ACL, whose mask shows as the group's permissions.
    private static func admitsOnlyThisUser(_ path: String) -> Bool {
        guard let file = try? FileDescriptor.open(Array(path.utf8), O_RDONLY | O_NONBLOCK),
            let list = try? file.xattr(Array("system.posix_acl_access".utf8), sizeMax: 4096)
        else { return false }
        // After a version of four bytes, each entry has a tag and permissions of two bytes each, and an id of four.
        let (owner, user, mask): (UInt8, UInt8, UInt8) = (0x01, 0x02, 0x10)
        let own = withUnsafeBytes(of: geteuid().littleEndian) { Array($0) }
        return stride(from: 4, through: list.count - 8, by: 8).allSatisfy { start in
            let (tag, permissions) = (list[start], list[start + 2])
            let isOwn = tag == user && list[(start + 4)...].starts(with: own)
            return tag == owner || tag == mask || isOwn || permissions == 0
        }
    }

    private static func openRegular(
        _ path: String, check: (stat) -> FileReadError.Reason?
    ) throws(FileReadError) -> FileDescriptor {
        // Not blocking, so that a FIFO is refused instead of waited for.
        let descriptor = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
        guard descriptor >= 0 else { throw FileReadError(path: path, reason: .system(errno)) }
        let file = FileDescriptor(descriptor)
        var status = stat()
        guard fstat(descriptor, &status) == 0 else { throw FileReadError(path: path, reason: .system(errno)) }
        guard status.st_mode & S_IFMT == S_IFREG else { throw FileReadError(path: path, reason: .notRegular) }
        if let reason = check(status) { throw FileReadError(path: path, reason: reason) }
        return file
    }

    private static func read(
        _ path: String, sizeMax: Int, check: (stat) -> FileReadError.Reason?
    ) throws(FileReadError) -> [UInt8] {
        let file = try openRegular(path, check: check)
        do throws(Errno) {
            return try file.readToEnd(sizeMax: sizeMax)
        } catch {
            throw FileReadError(
                path: path, reason: error.code == EFBIG ? .tooLarge(sizeMax: sizeMax) : .system(error.code))
        }
    }
}
