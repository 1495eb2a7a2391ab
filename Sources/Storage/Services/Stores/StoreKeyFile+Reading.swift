import QuloudCore

extension StoreKeyFile {
    /// Those of a store's key files that are well-formed. One that cannot be read is an error only if there is no other.
    package static func all(on medium: any StoreMedium) async throws(BlobStoreError) -> [StoreKeyFile] {
        var (files, failure) = ([StoreKeyFile](), BlobStoreError?.none)
        for name in names {
            do {
                if let file = try await medium.read(name).flatMap(StoreKeyFile.init) { files.append(file) }
            } catch {
                guard error.kind != .absent else { throw error }
                failure = error
            }
        }
        if files.isEmpty, let failure { throw failure }
        return files
    }
}
