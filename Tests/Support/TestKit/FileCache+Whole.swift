package import QuloudCore

extension FileCache {
    /// All files of a directory, each with all of its content.
    package func cached(in directory: SystemPath) async throws(CatalogError) -> [CachedFile] {
        var files: [CachedFile] = []
        for try await page in filePages(in: directory) {
            for file in page { files.append(file.isContinued ? try await whole(file, in: directory) : file) }
        }
        return files
    }

    private func whole(_ file: CachedFile, in directory: SystemPath) async throws(CatalogError) -> CachedFile {
        var bytes: [UInt8] = []
        while let part = try await content(of: file, in: directory, from: bytes.count), !part.isEmpty { bytes += part }
        var whole = CachedFile(name: file.name, stamp: file.stamp, content: bytes)
        whole.database = file.database
        return whole
    }
}
