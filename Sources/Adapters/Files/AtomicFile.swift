import Glibc
import QuloudCore
import QuloudSystem

/// Files that are there whole or not at all.
package enum AtomicFile {
    /// A temporary file in the directory of the file that it is to become.
    package struct Draft: Sendable {
        package let file: FileDescriptor
        private let directory: FileDescriptor
        private let temporary = temporaryName(".tmp-")
        private let name: [UInt8]

        package init(for path: SystemPath) throws(Errno) {
            let (parent, name) = path.parentAndName
            self.name = name
            directory = try FileDescriptor.open(parent.forSystem, O_RDONLY | O_DIRECTORY)
            file = try directory.open(temporary, O_RDWR | O_CREAT | O_EXCL | O_NOFOLLOW, mode: 0o600)
        }

        /// Durable when it returns. Throws `EEXIST` when there is such a file and it is not to be replaced.
        package func publish(permissions: UInt16, replacing: Bool) throws(Errno) {
            // exFAT refuses every change of mode.
            if permissions != 0o600 { try file.setPermissions(permissions) }
            try file.sync()
            try file.close()
            if replacing {
                try directory.rename(temporary, in: directory, to: name)
            } else {
                try directory.link(temporary, in: directory, as: name)
                try directory.unlink(temporary)
            }
            try directory.sync()
        }

        package func discard() { try? directory.unlink(temporary) }
    }

    /// Writes through a `Draft`.
    package static func write(
        _ bytes: [UInt8], to path: SystemPath, permissions: UInt16 = 0o644, replacing: Bool = true
    ) throws(Errno) {
        let draft = try Draft(for: path)
        do {
            try draft.file.write(bytes)
            try draft.publish(permissions: permissions, replacing: replacing)
        } catch {
            draft.discard()
            throw error
        }
    }

    /// Removes a file; durable when it returns. False when there is none.
    package static func remove(_ path: SystemPath) throws(Errno) -> Bool {
        let (parent, name) = path.parentAndName
        let directory = try FileDescriptor.open(parent.forSystem, O_RDONLY | O_DIRECTORY)
        do throws(Errno) {
            try directory.unlink(name)
        } catch  where error.code == ENOENT {
            return false
        }
        try directory.sync()
        return true
    }

    /// The whole content; `nil` when there is no such file. Throws `EFBIG` when it is longer than `sizeMax` bytes.
    package static func read(_ path: SystemPath, sizeMax: Int) throws(Errno) -> [UInt8]? {
        do throws(Errno) {
            let file = try FileDescriptor.open(path, O_RDONLY | O_NONBLOCK)
            let bytes = try file.read(at: 0, count: sizeMax + 1)
            guard bytes.count <= sizeMax else { throw Errno(EFBIG, "read") }
            return bytes
        } catch  where error.code == ENOENT {
            return nil
        }
    }
}
