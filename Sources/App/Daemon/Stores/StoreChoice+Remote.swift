import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudS3
import QuloudServices
import QuloudSystem

extension StoreChoice {
    /// A store on an rclone remote, with a copy of what a user's configuration has for it.
    /// - Parameters:
    ///   - files: where that configuration may be. The first that exists is used.
    ///   - absolute: resolves a path that it names.
    package init(remote store: Configuration.Store, configuredIn files: [String], absolute: (String) -> String) throws {
        let address = try store.site.remoteAddress()
        _ = try RcloneProgram().find()
        guard let file = files.first(where: FileAccess.exists) else {
            throw Failure(
                .notFound, "there is no rclone configuration in \(files.joined(separator: " or "))",
                hint: "set the remote up with `rclone config`, or name its configuration with --credentials FILE")
        }
        let folder = String(file[..<(file.lastIndex(of: "/") ?? file.startIndex)])
        let bytes = try BoundedFile.read(file, sizeMax: 1 << 20)
        let settings = try RemoteSettings(address.remote, in: bytes, from: file) { path throws(Failure) in
            let expanded = [("RCLONE_CONFIG_DIR", folder), ("HOME", "~")].reduce(path) {
                $0.replacing("${\($1.0)}", with: $1.1).replacing("$\($1.0)", with: $1.1)
            }
            do { return try BoundedFile.read(absolute(expanded), sizeMax: 1 << 20) } catch {
                throw Failure(
                    .failed, Failure(explaining: error).message,
                    hint: "\(file) names it; correct that with `rclone config`")
            }
        }
        self.init(store, credentials: settings.bytes)
        self.store.credentialsFile = file
    }

    /// A guess from the server's address.
    package var isFarAway: Bool {
        guard let address = RemoteAddress(store.place), let credentials,
            let settings = try? RemoteSettings(address.remote, copy: credentials, from: "")
        else { return store.isFarAway }
        return settings.servers.allSatisfy(Configuration.Store.isFarAway)
    }

    /// Whether the node's copy for `known` is of the same remote. It may have newer tokens than the user's.
    package static func hasSettings(for store: Configuration.Store, from known: Configuration.Store) -> Bool {
        RemoteAddress(store.place)?.remote == RemoteAddress(known.place)?.remote
            && FileAccess.exists(known.credentialsFile)
    }
}

extension StoreSite {
    func remoteAddress() throws(Failure) -> RemoteAddress {
        if let address = RemoteAddress(place) { return address }
        throw Failure(.usage, "\(place) is not of the form rclone:REMOTE:PATH", hint: "see `quloud help stores`")
    }

    func remoteMedium(given: Latest<[UInt8]>?, uploadRate: @escaping @Sendable () -> Double?) throws(Failure)
        -> RcloneMedium
    {
        let address = try remoteAddress()
        let source = given.map { RemoteSource(address, given: $0) } ?? RemoteSource(address, file: credentialsFile)
        return RcloneMedium(address, source, time: SystemTime(), uploadRate: uploadRate)
    }
}
