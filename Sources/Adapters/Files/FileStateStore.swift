import QuloudRuntime

/// The small files of a folder, which only this user may read.
package struct FileStateStore: StateStore {
    private let folder: String

    package init(_ folder: String) { self.folder = folder }

    package func path(of name: String) -> String { "\(folder)/\(name)" }

    package func read(_ name: String, sizeMax: Int) throws -> [UInt8]? {
        try AtomicFile.read(Array(path(of: name).utf8), sizeMax: sizeMax)
    }

    package func write(_ bytes: [UInt8]?, as name: String) throws {
        let path = Array(path(of: name).utf8)
        guard let bytes else { return _ = try AtomicFile.remove(path) }
        try AtomicFile.write(bytes, to: path, permissions: 0o600)
    }
}
