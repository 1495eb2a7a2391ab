package import QuloudCore

/// Short forms of what tests mostly mean.
extension RestoreTree {
    @discardableResult
    package func makeDirectory(_ path: TreePath) async throws(TreeError) -> DirectoryOrigin {
        try await makeDirectory(path, isReset: overwrites)
    }

    package func makeFile(_ path: TreePath) async throws(TreeError) -> any RestoreFile {
        try await makeFile(path, size: 0, continuing: nil)
    }

    package func finishDirectory(_ path: TreePath, attributes: EntryAttributes) async throws(TreeError) -> [String] {
        try await finishDirectory(path, origin: .made, attributes: attributes)
    }
}
