import Glibc
import QuloudCore
import QuloudSystem

/// Resolves paths as `realpath(3)` does, but name by name, so that a name that hangs is known.
enum RealPath {
    /// The kernel's limit for one path.
    private static let linksMax = 40
    private static let (slash, dot) = (UInt8(ascii: "/"), UInt8(ascii: "."))

    /// - Parameter touch: called with each path before it is looked at.
    static func resolve(_ path: [UInt8], touch: (SystemPath) throws -> Void) throws -> SystemPath {
        guard !path.contains(0) else { throw failure(EINVAL) }
        guard !path.isEmpty else { throw failure(ENOENT) }
        var pending = names(path.first == slash ? path : try workingDirectory() + [slash] + path)
        var resolved = SystemPath()
        var links = 0
        while let name = pending.popLast() {
            guard !name.isEmpty, name != [dot], name != [dot, dot] else {
                // Only a directory may be followed by these, which the slash has the kernel check.
                try touch(resolved)
                _ = try target(of: resolved + [slash])
                if name == [dot, dot], !resolved.isEmpty { resolved = resolved.parentAndName.parent }
                continue
            }
            let next = resolved + [slash] + name
            try touch(next)
            guard let target = try target(of: next) else {
                resolved = next
                continue
            }
            links += 1
            guard links <= linksMax else { throw failure(ELOOP) }
            if target.first == slash { resolved = [] }
            pending += names(target)
        }
        return resolved
    }

    /// Where a path leads, or would lead if what is missing were made. It looks at nothing that is on a server.
    /// - Parameter base: absolute and free of links; `path` starts there.
    static func destination(of path: [UInt8], from base: SystemPath = [], among mounts: MountViews) -> SystemPath {
        var pending = names(path)
        var resolved = base
        var links = 0
        while let name = pending.popLast() {
            guard !name.isEmpty, name != [dot] else { continue }
            guard name != [dot, dot] else {
                if !resolved.isEmpty { resolved = resolved.parentAndName.parent }
                continue
            }
            let next = resolved + [slash] + name
            guard links < linksMax, !mounts.isRemote(next), let target = try? target(of: next) else {
                resolved = next
                continue
            }
            links += 1
            if target.first == slash { resolved = [] }
            pending += names(target)
        }
        return resolved
    }

    /// The last name first.
    private static func names(_ path: [UInt8]) -> [[UInt8]] {
        path.drop { $0 == slash }.split(separator: slash, omittingEmptySubsequences: false).reversed().map(Array.init)
    }

    /// Nil if `path` is no symbolic link.
    private static func target(of path: [UInt8]) throws(Errno) -> [UInt8]? {
        let terminated = path.map(CChar.init(bitPattern:)) + [0]
        var buffer = [CChar](repeating: 0, count: Int(PATH_MAX))
        while true {
            let count = readlink(terminated, &buffer, buffer.count)
            let code = errno
            if count >= 0 { return buffer.prefix(count).map(UInt8.init(bitPattern:)) }
            if code == EINVAL { return nil }
            guard code == EINTR else { throw failure(code) }
        }
    }

    private static func workingDirectory() throws(Errno) -> [UInt8] {
        guard let path = getcwd(nil, 0) else { throw failure(errno) }
        defer { free(path) }
        return [UInt8](UnsafeRawBufferPointer(start: path, count: strlen(path)))
    }

    private static func failure(_ code: Int32) -> Errno { Errno(code, "resolve the path") }
}
