import QuloudCore
import QuloudTestKit

/// The owner's folders, and what is wrong with one of them.
struct GreenSources {
    /// File contents by name.
    typealias Folder = [String: [UInt8]]

    struct Trouble {
        enum Kind: String, CaseIterable { case emptied, shrunken, missing }
        let root: String
        let kind: Kind
        /// Sets for which the owner has said that the change is intended.
        var acceptedBy: Set<String> = []
    }

    let tree = InMemoryTree()
    private(set) var trouble: Trouble?
    private let seed: UInt64
    private var folders: [String: Folder] = [:]

    private static let filesPerFolder = 24
    /// The first files of a folder are large enough for chunks of their own, and for pieces.
    private static let largeFiles = 2

    init(seed: UInt64) {
        self.seed = seed
        for root in GreenPlan.roots {
            for number in 0..<Self.filesPerFolder { write(number, in: "/home/\(root)", version: 0) }
        }
    }

    /// Files have only three versions, so content that was forgotten and pruned often comes back.
    mutating func edit(_ roots: [String], _ draw: inout Draw) {
        for root in roots where root != trouble?.root {
            write(draw.index(Self.largeFiles), in: root, version: draw.index(3))
            if draw.chance(0.5) { write(draw.index(Self.filesPerFolder), in: root, version: draw.index(3)) }
        }
    }

    /// Gives the large files the content of the first backup again.
    mutating func revert(_ roots: [String]) {
        for root in roots where root != trouble?.root {
            for number in 0..<Self.largeFiles { write(number, in: root, version: 0) }
        }
    }

    mutating func begin(_ kind: Trouble.Kind, in root: String) {
        trouble = Trouble(root: root, kind: kind)
        tree.remove(root)
        if kind != .missing { tree.makeDirectory(root) }
        for (name, content) in visible(in: root) { tree.write("\(root)/\(name)", content) }
    }

    mutating func accept(for set: String) { trouble?.acceptedBy.insert(set) }

    /// The disk is mounted again.
    mutating func endTrouble() {
        guard let root = trouble?.root else { return }
        trouble = nil
        for (name, content) in visible(in: root).sorted(by: { $0.key < $1.key }) {
            tree.write("\(root)/\(name)", content)
        }
    }

    func isHealthy(_ root: String, for set: String) -> Bool {
        guard let trouble, trouble.root == root else { return true }
        return trouble.acceptedBy.contains(set)
    }

    /// What a backup finds in a folder now.
    func visible(in root: String) -> Folder {
        let all = folders[root] ?? [:]
        guard let trouble, trouble.root == root else { return all }
        return trouble.kind == .shrunken ? all.filter { $0.key == Self.name(Self.largeFiles) } : [:]
    }

    private static func name(_ number: Int) -> String { "file\(number)" }

    private mutating func write(_ number: Int, in root: String, version: Int) {
        let stream = "\(root) \(number) \(version)".utf8.reduce(UInt64(0)) { $0 &* 131 &+ UInt64($1) }
        var draw = Draw(seed: seed, stream: stream)
        let words = draw.int(number < Self.largeFiles ? 400...900 : 4...16)
        let content = (0..<words).flatMap { _ in withUnsafeBytes(of: draw.next()) { Array($0) } }
        folders[root, default: [:]][Self.name(number)] = content
        tree.write("\(root)/\(Self.name(number))", content)
    }
}
