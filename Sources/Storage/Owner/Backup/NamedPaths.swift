import QuloudCore

/// The paths that a backup was asked to save, and the way down to each.
struct NamedPaths: Sendable {
    let all: Set<SystemPath>
    private var ways: [SystemPath: Set<[UInt8]>] = [:]

    init(_ paths: [SystemPath]) {
        all = Set(paths)
        for var path in paths {
            while let slash = path.lastIndex(of: UInt8(ascii: "/")) {
                let name = Array(path[(slash + 1)...])
                path.removeSubrange(slash...)
                guard ways[path, default: []].insert(name).inserted else { break }
            }
        }
    }

    func contains(_ path: SystemPath) -> Bool { all.contains(path) }

    /// The names in `folder` that are named paths or lead to one.
    func ways(from folder: SystemPath) -> Set<[UInt8]> { ways[folder] ?? [] }

    /// The named folders that contain `path`, the outermost first.
    func folders(above path: SystemPath) -> [SystemPath] { Self.parents(of: path).filter(contains) }

    /// The folders above `path`, the outermost first, without `/`.
    static func parents(of path: SystemPath) -> [SystemPath] {
        path.indices.dropFirst().filter { path[$0] == UInt8(ascii: "/") }.map { Array(path[..<$0]) }
    }
}
