import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudServices
import QuloudSystem

extension StoreChoice {
    /// The error for a place that has a store's data but not its marker, as after an incomplete copy, or that has a
    /// disk's store one folder down. Nil for any other place without a store.
    /// - Parameter keys: open the key file, from which the marker follows.
    func incompleteStore(on medium: any StoreMedium, for keys: OwnerKeys? = nil) async -> Failure? {
        guard let folder = await folderWithData(on: medium) else { return await storeOfDisk(on: medium) }
        let files = await keyFiles(in: folder, on: medium)
        let problem = "the store in \(folder) is incomplete: it has backup data, but lacks "
        guard !files.isEmpty else {
            return Failure(
                .notFound, problem + "the files \"format\" and \"key\"",
                hint: "keep it, and copy both from the top of the original store; the recovery phrase alone cannot "
                    + "replace \"key\", but a node that knows the store can: see \"From an incomplete copy of a store\" "
                    + "in the manual's page on recovery")
        }
        let secret = keys.flatMap { keys in files.compactMap { $0.open(with: keys)?.secret }.first }
        let otherwise =
            if let secret, let id = try? NodeKeys(secret: secret).id {
                "save the output of `printf 'quloud blobs 2\\nstore \(id)\\n'` there under that name"
            } else {
                "see \"From an incomplete copy of a store\" in the manual's page on recovery"
            }
        return Failure(
            .notFound, problem + "the file \"format\"",
            hint: "copy it from the top of the original store, or " + otherwise)
    }

    /// A disk that has moved to a server, or was copied into a bucket, keeps its store in a folder.
    private func storeOfDisk(on medium: any StoreMedium) async -> Failure? {
        let (place, name) = (store.place, DiskMedium.folderName)
        guard !store.site.isDisk, (try? await medium.read("\(name)/format")) != nil else { return nil }
        let inner = place + (place.hasSuffix("/") || place.hasSuffix(":") ? "" : "/") + name
        return Failure(
            .notFound, "\(place) has a disk's store in its folder \(name)", hint: "to use that store, name \(inner)")
    }

    private func folderWithData(on medium: any StoreMedium) async -> String? {
        let place = store.place
        guard store.site.isDisk else {
            let heads = (try? await medium.names(in: "heads")) ?? []
            return heads.contains(where: Self.isHead) ? place : nil
        }
        // The place itself is the store if it is the copy of a bucket.
        return try? await StoreCheck.onDisk(place) {
            ["\(place)/\(DiskMedium.folderName)", place].first { Self.hasData(in: $0) }
        }
    }

    private func keyFiles(in folder: String, on medium: any StoreMedium) async -> [StoreKeyFile] {
        guard store.site.isDisk else { return (try? await StoreKeyFile.all(on: medium)) ?? [] }
        let files = try? await StoreCheck.onDisk(store.place) {
            StoreKeyFile.names.compactMap { name in
                (try? AtomicFile.read(Array("\(folder)/\(name)".utf8), sizeMax: 4096)).flatMap(StoreKeyFile.init)
            }
        }
        return files ?? []
    }

    private static func hasData(in folder: String) -> Bool {
        func names(_ subfolder: String) -> [String] {
            let found = try? FileDescriptor.open(Array("\(folder)/\(subfolder)".utf8), O_RDONLY | O_DIRECTORY).names()
            return (found ?? []).map { String(decoding: $0, as: UTF8.self) }
        }
        if names("heads").contains(where: isHead) { return true }
        // Other programs name their folders like those of the packs.
        guard folder.hasSuffix("/\(DiskMedium.folderName)") else { return false }
        return names(".").contains { $0.count == 2 && $0.allSatisfy(\.isHexDigit) && !names($0).isEmpty }
    }

    private static func isHead(_ name: String) -> Bool { HeadKey(hex: String(name.prefix { $0 != "." })) != nil }
}
