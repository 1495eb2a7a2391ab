import QuloudCore
import QuloudTestKit
import Synchronization

/// The owner's files: small ones, some chunky ones, links, holes. All of them, and their names, bear a mark.
final class Files: Sendable {
    static let marker = Array("~PLAIN~MARKER~".utf8)
    static let name = "~PLAIN~MARKER~"

    let tree = InMemoryTree()
    private let draw: SharedDraw
    private let pages: SharedDraw
    private struct State {
        var paths: [String] = []
        var next = 0
        var changed: [String] = []
        /// Every content that a file ever had.
        var contents: [String: Set<[UInt8]>] = [:]
    }
    private let state = Mutex(State())

    /// Told of paths that changed.
    private let told: @Sendable (Set<String>) -> Void

    init(seed: UInt64, hasLarge: Bool = false, told: @escaping @Sendable (Set<String>) -> Void) {
        self.told = told
        draw = SharedDraw(seed: seed, stream: 6)
        pages = SharedDraw(seed: seed, stream: 66)
        tree.makeDirectory("/home/\(Self.name) empty folder")
        tree.makeDirectory("/home/folder \(Self.name)")
        tree.write("/home/\(Self.name) empty", [])
        tree.symlink("/home/\(Self.name) link", to: "../\(Self.name)")
        for _ in 0..<draw({ $0.int(3...9) }) { addFile(sizes: 1...1000) }
        for _ in 0..<draw({ $0.int(1...2) }) { addFile(sizes: 3000...20_000) }
        if hasLarge { addLargeFile() }
        if draw({ $0.chance(0.3) }) {
            tree.writeSparse(
                "/home/\(Self.name) sparse", size: 60_000, pieces: [(4096, content(9000)), (50_000, [1, 2])])
        }
        // A stream of its own: what else there is does not depend on it.
        if pages({ $0.chance(0.5) }) {
            write(Self.database, InMemoryDatabases.header + content(40 * 4096 - 16, by: pages))
        }
        if draw({ $0.chance(0.5) }), let first = state.withLock({ $0.paths.first }) {
            tree.link("/home/\(Self.name) hard link", to: first)
        }
    }

    /// Marked at the start and every half kilobyte; incompressible otherwise, mostly.
    private func content(_ count: Int, by other: SharedDraw? = nil) -> [UInt8] {
        let draw = other ?? draw
        var bytes: [UInt8] = []
        bytes.reserveCapacity(count + 512)
        let isText = draw { $0.chance(0.2) }
        while bytes.count < count {
            bytes += Self.marker
            if isText {
                bytes += Array("some text that says little ".utf8)
            } else {
                for _ in 0..<62 {
                    let word = draw { $0.next() }
                    for shift in 0..<8 { bytes.append(UInt8(truncatingIfNeeded: word >> UInt64(shift * 8))) }
                }
            }
        }
        return Array(bytes.prefix(count))
    }

    private func addFile(sizes: ClosedRange<Int>) {
        let number = state.withLock { state in
            state.next += 1
            return state.next
        }
        let path = "/home/\(draw { $0.chance(0.5) } ? "folder \(Self.name)/" : "")\(Self.name) \(number)"
        write(path, content(draw { $0.int(sizes) }))
        state.withLock { $0.paths.append(path) }
    }

    private func write(_ path: String, _ bytes: [UInt8], reusingInodeOf gone: String? = nil) {
        if let gone { tree.write(path, bytes, reusingInodeOf: gone) } else { tree.write(path, bytes) }
        state.withLock { state in
            state.changed.append(path)
            state.contents[path, default: []].insert(bytes)
        }
    }

    private func remove(_ path: String) {
        tree.remove(path)
        state.withLock { state in
            state.paths.removeAll { $0 == path }
            state.changed.append(path)
        }
    }

    /// Whether the file ever had that content. Asked only of what changed: that was written.
    func had(_ content: [UInt8], at path: String) -> Bool {
        state.withLock { $0.contents["/" + path]?.contains(content) ?? true }
    }

    // MARK: What happens to trees

    /// Entries that something may happen to: files, and folders below the one that is backed up.
    func somePath(_ choose: (Int) -> Int) -> String? {
        let all = state.withLock(\.paths) + [Self.folder, Self.emptyFolder]
        return all[choose(all.count)]
    }

    static let folder = "/home/folder \(name)"
    static let emptyFolder = "/home/\(name) empty folder"
    /// Walked after everything else.
    private static let lastFolder = "/home/\(name) zz"

    /// A file takes the place of another one, of the same size, with its times and the number of its inode.
    func reuseInode() {
        guard let path = state.withLock({ state in draw { $0.one(of: state.paths) } }), let size = tree.size(of: path)
        else { return }
        if draw({ $0.chance(0.5) }) { return write(path, content(size), reusingInodeOf: path) }
        let number = state.withLock { state in
            state.next += 1
            return state.next
        }
        let fresh = "/home/\(Self.name) \(number)"
        write(fresh, content(size), reusingInodeOf: path)
        state.withLock { state in
            state.paths.removeAll { $0 == path }
            state.paths.append(fresh)
            state.changed.append(path)
        }
    }

    /// A file with two names is there at first. `swap` removes it, and makes another one of two names, of the same size and
    /// with the same times and number, in a folder that a walk comes to later.
    func prepareSwap() -> (@Sendable () -> Void) {
        let (first, last) = ("\(Self.folder)/\(Self.name) one", "\(Self.lastFolder)/\(Self.name) two")
        let size = draw { $0.int(10...900) }
        for path in [first, last] {
            remove(path)
            remove(path + " again")
        }
        tree.makeDirectory(Self.lastFolder)
        write(first, content(size))
        tree.link(first + " again", to: first)
        let other = content(size)
        return { [self] in
            remove(first + " again")
            write(last, other, reusingInodeOf: first)
            tree.link(last + " again", to: last)
            state.withLock { state in
                state.changed += [first, last + " again"]
                state.contents[last + " again", default: []].insert(other)
            }
        }
    }

    /// Some chunks of full size.
    private func addLargeFile() {
        let path = "/home/\(Self.name) large"
        var bytes = draw { draw in
            let words = draw.int(130_000...280_000)
            return [UInt8](unsafeUninitializedCapacity: words * 8) { buffer, count in
                let buffer = UnsafeMutableRawBufferPointer(buffer)
                for word in 0..<words { buffer.storeBytes(of: draw.next(), toByteOffset: word * 8, as: UInt64.self) }
                count = words * 8
            }
        }
        for start in stride(from: 0, to: bytes.count - Self.marker.count, by: 512) {
            bytes.replaceSubrange(start..<start + Self.marker.count, with: Self.marker)
        }
        tree.write(path, bytes)
    }

    /// Adds, changes and removes some.
    func change() {
        let count = changes
        defer { told(changed(since: count)) }
        changePages()
        for _ in 0..<draw({ $0.int(1...3) }) {
            let path = state.withLock { state in draw { $0.one(of: state.paths) } }
            switch (draw { $0.index(4) }, path) {
            case (0, _), (_, nil): addFile(sizes: 1...20_000)
            case (1, .some(let path)):
                remove(path)
            case (_, .some(let path)):
                write(path, content(draw { $0.int(1...20_000) }))
            }
        }
    }

    /// Writes or rewrites files that are just small enough for a bundle.
    func writeNotes(_ numbers: [Int]) {
        let count = changes
        for number in numbers { write("/home/\(Self.name) note \(10 + number)", content(1000, by: pages)) }
        told(changed(since: count))
    }

    private static let database = "/home/\(name) database"

    /// Some pages of the database are others, here and there.
    private func changePages() {
        guard var bytes = tree.content(of: Self.database) else { return }
        for _ in 0..<pages({ $0.int(0...3) }) {
            let start = pages { $0.int(0...39) } * InMemoryDatabases.pageSize + 100
            let end = start + InMemoryDatabases.pageSize - 100
            bytes.replaceSubrange(start..<end, with: content(end - start, by: pages))
        }
        write(Self.database, bytes)
    }

    /// How many changes there were so far.
    var changes: Int { state.withLock(\.changed.count) }
    /// Paths that changed since there were so many changes, relative to `/`.
    func changed(since count: Int) -> Set<String> {
        state.withLock { Set($0.changed.dropFirst(count).map { String($0.dropFirst()) }) }
    }

    /// What a restore of everything is to give.
    func sketch() -> [String: InMemoryTree.Sketch] { tree.sketch("/").filter { $0.key.hasPrefix("home") } }
}
