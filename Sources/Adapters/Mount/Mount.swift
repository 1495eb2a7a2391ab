import CFuse
import Dispatch
import Glibc
import QuloudSystem
import Synchronization

/// A folder where a tree is mounted, read-only, for this user alone.
package final class Mount: Sendable {
    // SAFETY: the library takes `quloud_mount_end` from any thread, and `serve` waits for its end before it is freed.
    private nonisolated(unsafe) let raw: OpaquePointer
    private let tree: TreeBox

    package init(_ tree: any MountedTree, on folder: [UInt8]) throws(Errno) {
        let box = TreeBox(tree)
        var calls = quloud_tree()
        // The box lives as long as this mount.
        calls.context = Unmanaged.passUnretained(box).toOpaque()
        calls.look = { TreeBox.of($0).look($1, $2) }
        calls.list = { TreeBox.of($0).list($1, $2, $3) }
        calls.target = { TreeBox.of($0).target($1, $2, $3) }
        calls.read = { TreeBox.of($0).read($1, $2, $3, $4) }
        calls.seek = { TreeBox.of($0).seek($1, $2, toHole: $3) }
        calls.xattr = { TreeBox.of($0).xattr($1, $2, $3, $4) }
        let made = (folder + [0]).withUnsafeBufferPointer { name in
            name.baseAddress?.withMemoryRebound(to: CChar.self, capacity: name.count) { quloud_mount_open($0, &calls) }
        }
        guard let made else { throw Errno(errno, "mount") }
        raw = made
        self.tree = box
    }

    deinit { quloud_mount_free(raw) }

    /// Answers until it is unmounted, by `end` or by anybody else.
    package func serve() async {
        // The library's own threads follow from this one.
        await BlockingPool(label: "quloud.mount", width: 1).run { _ = quloud_mount_serve(self.raw) }
    }

    package func end() { quloud_mount_end(raw) }
}

/// Takes the library's calls, each on a thread that waits for the answer.
private final class TreeBox: Sendable {
    private let tree: any MountedTree

    init(_ tree: any MountedTree) { self.tree = tree }

    static func of(_ context: UnsafeMutableRawPointer?) -> TreeBox {
        guard let context else { preconditionFailure("a mount without its tree") }
        return Unmanaged<TreeBox>.fromOpaque(context).takeUnretainedValue()
    }

    func look(_ path: UnsafePointer<CChar>?, _ found: UnsafeMutablePointer<stat>?) -> Int32 {
        let path = Self.bytes(path)
        return Self.answer { [tree] () throws(Errno) in
            try await tree.entry(at: path)
        } taking: { entry in
            found?.pointee.st_mode = entry.mode
            found?.pointee.st_ino = UInt(entry.inode)
            found?.pointee.st_nlink = numericCast(entry.links)
            found?.pointee.st_rdev = quloud_mount_device(entry.deviceMajor, entry.deviceMinor)
            found?.pointee.st_uid = entry.user
            found?.pointee.st_gid = entry.group
            found?.pointee.st_size = Int(entry.size)
            found?.pointee.st_blocks = entry.extents.reduce(0) { $0 + ($1.count + 511) / 512 }
            let time = timespec(tv_sec: Int(entry.modifiedSeconds), tv_nsec: entry.modifiedNanoseconds)
            found?.pointee.st_mtim = time
            found?.pointee.st_ctim = time
            return 0
        }
    }

    func list(
        _ path: UnsafePointer<CChar>?, _ list: UnsafeMutableRawPointer?,
        _ add: (@convention(c) (UnsafeMutableRawPointer?, UnsafePointer<CChar>?) -> Int32)?
    ) -> Int32 {
        let path = Self.bytes(path)
        return Self.answer { [tree] () throws(Errno) in
            let names = Mutex<[[UInt8]]>([])
            try await tree.names(in: path) { part in names.withLock { $0 += part } }
            return names.withLock { $0 }
        } taking: { names in
            for name in names {
                let isFull = (name + [0]).withUnsafeBufferPointer { buffer in
                    buffer.baseAddress?.withMemoryRebound(to: CChar.self, capacity: buffer.count) { add?(list, $0) }
                }
                if isFull != 0 { return -ENOMEM }
            }
            return 0
        }
    }

    func target(_ path: UnsafePointer<CChar>?, _ buffer: UnsafeMutablePointer<CChar>?, _ count: Int) -> Int32 {
        let path = Self.bytes(path)
        return Self.answer { [tree] () throws(Errno) in
            try await tree.entry(at: path)
        } taking: { entry in
            guard count > 0 else { return -EINVAL }
            let target = entry.target.prefix(count - 1)
            for (place, byte) in target.enumerated() { buffer?[place] = CChar(bitPattern: byte) }
            buffer?[target.count] = 0
            return 0
        }
    }

    func read(
        _ path: UnsafePointer<CChar>?, _ buffer: UnsafeMutablePointer<CChar>?, _ count: Int, _ offset: Int64
    ) -> Int32 {
        let path = Self.bytes(path)
        return Self.answer { [tree] () throws(Errno) in
            try await tree.read(path, at: offset, count: count)
        } taking: { bytes in
            guard let buffer, bytes.count <= count else { return -EIO }
            bytes.withUnsafeBytes { UnsafeMutableRawBufferPointer(start: buffer, count: count).copyMemory(from: $0) }
            return Int32(clamping: bytes.count)
        }
    }

    func seek(_ path: UnsafePointer<CChar>?, _ offset: Int64, toHole: Bool) -> Int64 {
        let path = Self.bytes(path)
        return Self.answer { [tree] () throws(Errno) in
            try await tree.entry(at: path)
        } taking: { entry in
            entry.seek(from: offset, toHole: toHole) ?? -Int64(ENXIO)
        }
    }

    func xattr(
        _ path: UnsafePointer<CChar>?, _ name: UnsafePointer<CChar>?, _ buffer: UnsafeMutablePointer<CChar>?,
        _ count: Int
    ) -> Int32 {
        let path = Self.bytes(path)
        return Self.answer { [tree] () throws(Errno) in
            try await tree.entry(at: path).xattrs
        } taking: { (xattrs: [[UInt8]: [UInt8]]) -> Int32 in
            let names: [UInt8] = xattrs.keys.sorted { $0.lexicographicallyPrecedes($1) }.flatMap { $0 + [0] }
            guard let bytes = name == nil ? names : xattrs[Self.bytes(name)] else { return -ENODATA }
            if count > 0 {
                guard bytes.count <= count else { return -ERANGE }
                UnsafeMutableRawBufferPointer(start: buffer, count: count).copyBytes(from: bytes)
            }
            return Int32(clamping: bytes.count)
        }
    }

    /// Runs `work` and waits for it: these threads are the library's, not those of tasks.
    private static func answer<Value: Sendable, Status: SignedInteger>(
        _ work: @escaping @Sendable () async throws(Errno) -> Value, taking: (Value) -> Status
    ) -> Status {
        let done = DispatchSemaphore(value: 0)
        let result = Mutex<Result<Value, Errno>?>(nil)
        Task {
            let ended: Result<Value, Errno>
            do throws(Errno) { ended = .success(try await work()) } catch { ended = .failure(error) }
            result.withLock { $0 = ended }
            done.signal()
        }
        done.wait()
        switch result.withLock({ $0 }) {
        case .success(let value): return taking(value)
        case .failure(let error): return Status(-error.code)
        case nil: return Status(-EIO)
        }
    }

    private static func bytes(_ path: UnsafePointer<CChar>?) -> [UInt8] {
        guard let path else { return [] }
        return Array(UnsafeRawBufferPointer(start: path, count: strlen(path)))
    }
}
