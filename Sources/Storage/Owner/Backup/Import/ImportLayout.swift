import QuloudCore

/// Where the files of another program's snapshot were, given the folder in which that program shows them. restic and the
/// first release of Quloud leave out the beginning of a path in some cases, and record the whole path beside it.
package struct ImportLayout: Sendable, Equatable {
    /// The folder of the original machine that the shown folder stands for.
    package let base: SystemPath
    package let roots: [SystemPath]
    /// False if the recorded paths fit no reading, so that everything is taken as it is shown.
    package let fitsPaths: Bool

    /// Takes the shortest base under which all paths exist and nothing lies outside them.
    /// - Parameter paths: what the snapshot says it has.
    package static func find(_ paths: [SystemPath], in folder: SystemPath, of tree: any SourceTree) async throws -> Self
    {
        let first = paths.first ?? []
        for base in [[]] + NamedPaths.parents(of: first) + [first] where !paths.contains([]) {
            guard !paths.isEmpty, paths.allSatisfy({ $0.isAt(orBelow: base) }) else { continue }
            let inner = paths.map { SystemPath($0.dropFirst(base.count)) }
            if try await cover(inner, [], in: folder, of: tree) {
                return Self(base: base, roots: paths, fitsPaths: true)
            }
        }
        let names = try await tree.names(in: folder).names
        return Self(base: [], roots: names.map { TreeWalk.join([], $0.bytes) }, fitsPaths: paths.contains([]))
    }

    /// Whether `directory` holds exactly the ways to those of the paths that are below it.
    private static func cover(
        _ paths: [SystemPath], _ directory: SystemPath, in folder: SystemPath, of tree: any SourceTree
    ) async throws -> Bool {
        if paths.contains(directory) { return true }
        guard let listed = try? await tree.names(in: folder + directory) else { return false }
        let ways = NamedPaths(paths).ways(from: directory)
        guard ways == Set(listed.names.map(\.bytes)) else { return false }
        for name in ways where try await !cover(paths, TreeWalk.join(directory, name), in: folder, of: tree) {
            return false
        }
        return true
    }
}
