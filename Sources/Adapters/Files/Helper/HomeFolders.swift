import Glibc
import QuloudCore
import QuloudSystem

/// The machine's home folders and their login entries, under every name that links and mounts give them. It blocks.
package struct HomeFolders {
    package private(set) var homes: Set<RawText> = []
    package private(set) var loginPlaces: Set<RawText> = []
    private let mounts = MountViews()

    private static let slash = UInt8(ascii: "/")
    /// Enough for /home/DOMAIN/GROUP/USER.
    private static let depthMax = 3
    /// These files can be links in a folder that is none.
    private static let entries = LoginEntries.paths + [".ssh/authorized_keys", ".ssh/config", ".ssh/rc"]

    /// - Parameter named: the homes of the local accounts. A directory service's users are looked for in /home.
    package init(named: [SystemPath]) {
        let top = RealPath.destination(of: Array("home".utf8), among: mounts)
        let all = named + unnamed(in: top, depth: 1)
        for home in Set(all.map { RealPath.destination(of: $0, among: mounts) }) where !home.isEmpty { add(home) }
    }

    /// Each entry, and those of root's folders among them.
    private func unnamed(in folder: SystemPath, depth: Int) -> [SystemPath] {
        guard !mounts.isRemote(folder), let directory = try? FileDescriptor.open(folder, O_RDONLY | O_DIRECTORY),
            let names = try? directory.names()
        else { return [] }
        return names.filter { $0.first != UInt8(ascii: ".") }.flatMap { name -> [SystemPath] in
            let path = folder + [Self.slash] + name
            guard !mounts.isRemote(path), let status = try? directory.status(of: name) else { return [path] }
            guard status.kind == .directory else { return status.kind == .symlink ? [path] : [] }
            let isGrouping = status.user == 0 && depth < Self.depthMax
            return [path] + (isGrouping ? unnamed(in: path, depth: depth + 1) : [])
        }
    }

    private mutating func add(_ home: SystemPath) {
        homes.insert(RawText(bytes: home))
        for view in mounts.views(of: home) {
            if view.part.isEmpty { homes.insert(RawText(bytes: view.path)) }
            if view.part.starts(with: "/.".utf8) { loginPlaces.insert(RawText(bytes: view.path)) }
        }
        for entry in Self.entries {
            let place = RealPath.destination(of: Array(entry.utf8), from: home, among: mounts)
            let others = [place] + mounts.views(of: place).map(\.path)
            let ending = [Self.slash] + entry.utf8
            // The fence knows the usual name anywhere.
            for other in others where !other.reversed().starts(with: ending.reversed()) {
                loginPlaces.insert(RawText(bytes: other))
            }
        }
    }
}
