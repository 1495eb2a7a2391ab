package import QuloudCore
import Synchronization

extension InMemoryOwnerCatalog: FileCache {
    package var cachedFileCount: Int { state.withLock { $0.files.values.reduce(0) { $0 + $1.count } } }

    package func cached(
        in directory: SystemPath, from name: [UInt8], limit: Int
    ) async throws(CatalogError) -> [CachedFile] {
        let files = state.withLock { $0.files[directory] ?? [:] }.values.filter {
            !$0.name.lexicographicallyPrecedes(name)
        }
        return files.sorted { $0.name.lexicographicallyPrecedes($1.name) }.prefix(max(limit, 0)).map {
            let isLong = $0.content.count > CachedFile.listedSizeMax
            var file = CachedFile(name: $0.name, stamp: $0.stamp, content: isLong ? [] : $0.content)
            file.isContinued = isLong
            file.database = $0.database
            return file
        }
    }

    package func content(
        of file: CachedFile, in directory: SystemPath, from offset: Int
    ) async throws(CatalogError) -> [UInt8]? {
        guard let known = state.withLock({ $0.files[directory]?[file.name] }), known.stamp == file.stamp else {
            return nil
        }
        return Array(known.content.dropFirst(offset).prefix(CachedFile.partSize))
    }

    package func stage(
        _ part: [UInt8], at offset: Int, of name: [UInt8], in directory: SystemPath
    ) async throws(CatalogError) {
        state.withLock { state in
            if offset == CachedFile.partSize {
                state.files[directory]?[name] = nil
                state.staged[[directory, name]] = nil
            }
            state.staged[[directory, name], default: []] += part
        }
    }

    package func pages(of name: [UInt8], in directory: SystemPath) async throws(CatalogError) -> [UInt8] {
        state.withLock { $0.files[directory]?[name]?.pages ?? [] }
    }

    package func directories(after directory: SystemPath?, limit: Int) async throws(CatalogError) -> [SystemPath] {
        let known = state.withLock { $0.files.keys.sorted { $0.lexicographicallyPrecedes($1) } }
        let later = known.filter { one in directory.map { $0.lexicographicallyPrecedes(one) } ?? true }
        return Array(later.prefix(max(limit, 0)))
    }

    package func apply(_ changes: [CacheChange]) async throws(CatalogError) {
        state.withLock { state in
            for change in changes {
                for name in change.removed { state.files[change.directory]?[name] = nil }
                for file in change.changed {
                    let rest = state.staged.removeValue(forKey: [change.directory, file.name]) ?? []
                    let content = file.isContinued ? file.content + rest : file.content
                    var whole = CachedFile(name: file.name, stamp: file.stamp, content: content)
                    (whole.database, whole.pages) = (file.database, file.pages)
                    state.files[change.directory, default: [:]][file.name] = whole
                }
            }
        }
    }
}
