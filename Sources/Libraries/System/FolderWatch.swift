import Glibc

/// Tells from the kernel's memory whether folders have changed: their entries, the way to them, or the mounts on that way.
///
/// It keeps no file system busy. It does not see what another machine changes, and where inotify is used up it sees
/// only mounts.
package struct FolderWatch: Sendable {
    /// A folder on the way, and the entry that leads on.
    private struct Step {
        let folder: [UInt8]
        let name: [UInt8]
        var path: [UInt8] { folder + [slash] + name }
    }

    private let events: FileDescriptor?
    private let mountInfo: FileDescriptor?
    /// By watch, the entries that matter in a folder on the way. In the folders themselves, all do.
    private var names: [Int32: Set<[UInt8]>] = [:]
    private var paths: Set<[UInt8]> = []
    private var mounts: [ArraySlice<UInt8>] = []
    /// Such as "/dev/sda1", for the mounts that the folders are on.
    package private(set) var sources: [String] = []

    private static let slash = UInt8(ascii: "/")
    private static let mountInfoPath = "/proc/self/mountinfo"
    private static let linksMax = 40
    private static let entryEvents = UInt32(
        IN_CREATE | IN_DELETE | IN_MOVED_FROM | IN_MOVED_TO | IN_ATTRIB | IN_CLOSE_WRITE | IN_ONLYDIR)
    private static let deletions = UInt32(IN_DELETE | IN_MASK_ADD | IN_ONLYDIR)

    /// Looks the folders up, and so may block.
    /// - Parameter folders: absolute. They need not exist.
    package init(_ folders: [[UInt8]]) {
        let number = inotify_init1(O_NONBLOCK | O_CLOEXEC)
        events = number < 0 ? nil : FileDescriptor(number)
        mountInfo = try? FileDescriptor.open(Array(Self.mountInfoPath.utf8), O_RDONLY)
        // Before the watches, so that a mount that hides one of them counts as a change.
        let table = MountTable.content(of: Self.mountInfoPath)
        let ends = folders.map { follow($0) }
        for end in ends {
            if let watch = add(end) { names[watch] = nil }
        }
        mounts = ownLines(of: table)
        sources = Set(ends.compactMap { MountTable.mount(holding: $0, in: table)?.source }).sorted()
    }

    /// Also reports deletions in a folder within one of its own, if that exists. May block.
    package func watchDeletions(in subfolder: [UInt8]) { _ = add(subfolder, for: Self.deletions) }

    /// Reports each change to an entry once.
    /// - Parameter readsMounts: also if `poll` reports nothing, as after a remount in another mount namespace.
    package func hasChanged(readsMounts: Bool) -> Bool {
        if hasEvents() { return true }
        guard readsMounts || mayHaveOtherMounts() else { return false }
        return ownLines(of: MountTable.content(of: Self.mountInfoPath)) != mounts
    }

    /// Watches the way to a folder, and returns its path without links. The root's is empty.
    private mutating func follow(_ path: [UInt8]) -> [UInt8] {
        var rest = path.split(separator: Self.slash)[...]
        var folder: [UInt8] = []
        var links = 0
        while let name = rest.popFirst() {
            if name.elementsEqual(".".utf8) { continue }
            if name.elementsEqual("..".utf8) {
                folder = Array(folder[..<(folder.lastIndex(of: Self.slash) ?? 0)])
                continue
            }
            let step = Step(folder: folder, name: Array(name))
            paths.insert(step.path)
            if let watch = add(folder) { names[watch, default: []].insert(step.name) }
            guard links < Self.linksMax, let target = Self.target(ofLink: step.path) else {
                folder = step.path
                continue
            }
            links += 1
            rest = (target.split(separator: Self.slash) + rest)[...]
            if target.first == Self.slash { folder = [] }
        }
        return folder
    }

    /// Nil for a folder that is missing or may not be read.
    private func add(_ folder: [UInt8], for mask: UInt32 = entryEvents) -> Int32? {
        guard let events else { return nil }
        let watch = try? events.retrying("watch", folder + [Self.slash]) {
            Int(inotify_add_watch(events.number, $0, mask))
        }
        return watch.map { Int32($0) }
    }

    private static func target(ofLink path: [UInt8]) -> [UInt8]? {
        var target = [CChar](repeating: 0, count: Int(PATH_MAX))
        guard let count = try? retrying("read a link", path, { readlink($0, &target, Int(PATH_MAX)) }) else {
            return nil
        }
        return target[..<count].map { UInt8(bitPattern: $0) }
    }

    private func hasEvents() -> Bool {
        while let bytes = try? events?.readSome(4096), !bytes.isEmpty {
            if bytes.withUnsafeBytes(containsChange) { return true }
        }
        return false
    }

    /// Each event is a `struct inotify_event`, followed by a name that is padded with zeros.
    private func containsChange(_ bytes: UnsafeRawBufferPointer) -> Bool {
        var offset = 0
        while offset < bytes.count {
            let watch = bytes.loadUnaligned(fromByteOffset: offset, as: Int32.self)
            let length = Int(bytes.loadUnaligned(fromByteOffset: offset + 12, as: UInt32.self))
            let name = Array(bytes[(offset + 16)...].prefix(length).prefix { $0 != 0 })
            // Without a name, it is about the folder itself, or says that events were lost.
            if name.isEmpty || names[watch]?.contains(name) != false { return true }
            offset += 16 + length
        }
        return false
    }

    private func mayHaveOtherMounts() -> Bool {
        guard let mountInfo else { return true }
        var wanted = pollfd(fd: mountInfo.number, events: Int16(POLLPRI), revents: 0)
        return (try? mountInfo.retrying("poll") { Int(poll(&wanted, 1, 0)) }) != 0
    }

    /// Containers mount and unmount all the time, elsewhere.
    private func ownLines(of table: [UInt8]) -> [ArraySlice<UInt8>] {
        table.split(separator: UInt8(ascii: "\n")).filter { line in
            guard let folder = line.split(separator: UInt8(ascii: " ")).dropFirst(4).first else { return false }
            return folder == [Self.slash] || paths.contains(MountTable.plain(folder))
        }
    }
}
