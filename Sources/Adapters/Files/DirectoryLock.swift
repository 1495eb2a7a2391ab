import Glibc
import QuloudCore
import QuloudSystem
import Synchronization

package enum DirectoryLockError: Error, Sendable, Equatable, CustomStringConvertible {
    /// Another process uses the directory; its id where it could be read.
    case alreadyLocked(directory: String, pid: Int32?)
    case failed(String)

    package var description: String {
        switch self {
        case .alreadyLocked(let directory, let pid?): "folder \(directory) is in use by process \(pid)"
        case .alreadyLocked(let directory, nil): "folder \(directory) is in use by another process"
        case .failed(let text): text
        }
    }
}

/// Keeps a data directory to one process. Given up by `close`, on release, and by the kernel however the process ends.
package final class DirectoryLock: Sendable {
    private let file: FileDescriptor
    private let isHeld = Atomic(true)

    /// Locks `<directory>/lock` and writes this process's id into it. Does not wait.
    package init(_ directory: SystemPath) throws(DirectoryLockError) {
        do {
            let parent = try FileDescriptor.open(directory.forSystem, O_RDONLY | O_DIRECTORY)
            file = try parent.open(Array("lock".utf8), O_RDWR | O_CREAT | O_NOFOLLOW, mode: 0o600)
        } catch {
            throw .failed("cannot lock folder \(directory.text): \(error)")
        }
        do {
            try file.lock()
        } catch {
            guard error.code == EWOULDBLOCK else { throw .failed("cannot lock folder \(directory.text): \(error)") }
            throw .alreadyLocked(directory: directory.text, pid: Self.pid(in: file))
        }
        do {
            try file.truncate(to: 0)
            try file.write(Array("\(getpid())\n".utf8))
        } catch {
            throw .failed("cannot lock folder \(directory.text): \(error)")
        }
    }

    /// Writes the file again, durably. Returns whether that worked. Blocks.
    func rewrite() -> Bool {
        do throws(Errno) {
            try file.write(Array("\(getpid())\n".utf8))
            try file.sync()
            return true
        } catch { return false }
    }

    /// Gives the lock up. The file stays: removing it would let two processes lock two files of one name.
    package func close() {
        guard isHeld.exchange(false, ordering: .relaxed) else { return }
        try? file.truncate(to: 0)
        // Closing alone would leave the lock to a child process that was forked just now and still has the file open.
        try? file.unlock()
        try? file.close()
    }

    deinit { close() }

    private static func pid(in file: FileDescriptor) -> Int32? {
        guard let bytes = try? file.read(at: 0, count: 16) else { return nil }
        return Int32(String(decoding: bytes.prefix { $0 != UInt8(ascii: "\n") }, as: UTF8.self))
    }
}

extension DirectoryLockError: ExplainedError {
    package var failure: Failure {
        switch self {
        case .alreadyLocked:
            Failure(.locked, description, hint: "stop the other quloud process, or wait for it to finish")
        case .failed: Failure(.failed, description, hint: "check the permissions of the data directory")
        }
    }
}
