import Glibc
import QuloudCore
import QuloudCrypto
import QuloudHTTP
import QuloudSearch
import QuloudSystem

/// Hugging Face, or a mirror of it. A file gets its name only once it has the SHA-256 that the hub states.
package struct ModelHub: Sendable {
    package typealias Progress = @Sendable (_ done: Int64, _ total: Int64) -> Void

    private struct Listing {
        let address: String
        let sha256: String
        let size: Int64
    }

    private let base: String

    package init(_ base: String) { self.base = base.hasSuffix("/") ? String(base.dropLast()) : base }

    package func fetch(_ model: HubModel, into folder: String, progress: @escaping Progress) async throws
        -> FetchedModel
    {
        do {
            let listing = try await listing(of: model)
            try await store(listing, as: model.fileName, in: folder, progress)
            return FetchedModel(path: "\(folder)/\(model.fileName)", bytes: listing.size, sha256: listing.sha256)
        } catch let error as WebError {
            throw Failure(
                .failed, "cannot download \(model.fileName): \(error)",
                hint: "run the command again; it continues where it stopped")
        } catch let error as Errno {
            throw Failure(
                .failed, "cannot store the model in \(folder): \(error)", hint: "choose another folder with --to")
        }
    }

    /// The hash is in the hub's own response. The server to which that redirects has other ETags.
    private func listing(of model: HubModel) async throws -> Listing {
        var address = "\(base)/\(model.route)"
        var (status, headers) = try await WebDownload(address).head()
        // A renamed repository redirects within the hub.
        for _ in 0..<5 {
            guard headers["x-linked-etag"] == nil, let place = headers["location"], place.hasPrefix("/") else { break }
            address = base.split(separator: "/").prefix(2).joined(separator: "//") + place
            (status, headers) = try await WebDownload(address).head()
        }
        guard ![401, 403, 404].contains(status) else {
            throw Failure(
                .notFound, "the hub has no public file \(model.route) (status \(status))",
                hint: "check the name and its case; download a model that needs a login in a browser")
        }
        guard status < 400 else {
            throw Failure(.failed, "the hub answered with status \(status)", hint: "try again later")
        }
        let hash = (headers["x-linked-etag"] ?? headers["etag"])?.split(separator: "\"").last?.lowercased() ?? ""
        let size = headers["x-linked-size"] ?? (status == 200 ? headers["content-length"] : nil)
        guard hash.count == 64, hash.allSatisfy(\.isHexDigit), let size = size.flatMap({ Int64($0) }), size > 0 else {
            throw Failure(
                .failed, "the hub states no SHA-256 and size for \(model.fileName), so it was not downloaded",
                hint: "name a model's .gguf file")
        }
        return Listing(address: address, sha256: hash, size: size)
    }

    private func store(_ listing: Listing, as name: String, in folder: String, _ progress: @escaping Progress)
        async throws
    {
        guard mkdir(folder, 0o755) == 0 || errno == EEXIST else { throw Errno(errno, "create the folder") }
        let directory = try FileDescriptor.open(Array(folder.utf8), O_RDONLY | O_DIRECTORY)
        if let existing = try? directory.open(Array(name.utf8), O_RDONLY | O_NONBLOCK) {
            guard try await Self.hash(of: existing) != listing.sha256 else { return }
            throw Failure(
                .failed, "\(folder)/\(name) exists, and differs from the hub's file",
                hint: "delete it, or choose another folder with --to")
        }
        let partial = Array("\(name).\(listing.sha256.prefix(12)).part".utf8)
        let file = try directory.open(partial, O_RDWR | O_CREAT | O_NOFOLLOW, mode: 0o644)
        try file.lock()
        do {
            try await complete(file, listing, progress)
        } catch is WebDownload.CannotResume {
            try file.truncate(to: 0)
            try await complete(file, listing, progress)
        }
        let found = try await Self.hash(of: file)
        guard found == listing.sha256 else {
            try directory.unlink(partial)
            throw Failure(
                .failed, "the download was deleted: its SHA-256 is \(found), but the hub states \(listing.sha256)",
                hint: "run the command again")
        }
        try await ModelFile.pool.run {
            try file.sync()
            try directory.rename(new: partial, in: directory, to: Array(name.utf8))
        }
    }

    private func complete(_ file: FileDescriptor, _ listing: Listing, _ progress: @escaping Progress) async throws {
        guard case let start = try file.status().size, start < listing.size else { return }
        try await WebDownload(listing.address).read(from: start) { bytes in
            let offset = try file.status().size
            let end = offset + Int64(bytes.count)
            guard end <= listing.size else {
                throw Failure(.failed, "the download is longer than the hub states", hint: "try again later")
            }
            try file.write(bytes, from: 0, count: bytes.count, at: offset)
            // Every 64 MiB.
            if end >> 26 != offset >> 26 || offset == start { progress(end, listing.size) }
        }
    }

    private static func hash(of file: FileDescriptor) async throws -> String {
        try await ModelFile.pool.run {
            var hasher = SHA256Hasher()
            for offset in stride(from: 0, to: try file.status().size, by: ModelFile.pieceSize) {
                hasher.update(try file.read(at: offset, count: ModelFile.pieceSize))
            }
            return hasher.finalize().hex
        }
    }
}
