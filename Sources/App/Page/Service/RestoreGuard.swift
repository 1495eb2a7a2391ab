import QuloudCore
import QuloudServices

/// Keeps restores from the web UI out of the node's own files. A restored configuration could bring shell commands.
struct RestoreGuard {
    let call: Call

    private static let slash = UInt8(ascii: "/")

    static func target(_ text: String?) throws(Failure) -> RawText {
        guard let text, text.hasPrefix("/"), !text.utf8.contains(0) else {
            throw Failure(
                .usage, "the target must be the absolute path of a folder on the node's machine",
                hint: "use a path such as /srv/restored")
        }
        return RawText(text)
    }

    /// Leaves it to the helper if that refuses all of the node's places anyway. Then the rest of /etc gets its command for root.
    func check(throughHelper request: RestoreRequest) async throws {
        let administration = try call.administration
        let places = try await administration.ownPlaces()
        let fence = try await administration.helper.fence()
        let open = places.filter { place in
            guard let fence, let path = TreePath(Array(place.dropFirst())) else { return true }
            return fence.refusal(of: path) == nil
        }
        guard request.all == true else { return try await check(request, against: open) }
        // Of each series, the newest snapshot says best what all of them hold.
        let snapshots = try await call.perform(SnapshotsRequest())
        for snapshot in Dictionary(snapshots.map { ($0.roots.map(\.bytes), $0) }, uniquingKeysWith: { $1 }).values {
            var part = request
            (part.snapshot, part.paths) = (snapshot.id, snapshot.roots)
            try await check(part, against: open)
        }
    }

    /// For files whose names are not known yet.
    func check(anythingBelow target: RawText) async throws {
        let folder = try await call.administration.resolve(target.bytes)
        for place in try await call.administration.ownPlaces() {
            guard folder != [Self.slash], !place.isAt(orBelow: folder), !folder.isAt(orBelow: place) else {
                throw Failure(
                    .usage, "\(target) contains \(RawText(bytes: place)), which belongs to the node",
                    hint: "choose another folder")
            }
        }
    }

    func check(_ request: RestoreRequest) async throws {
        try await check(request, against: try await call.administration.ownPlaces())
    }

    private func check(_ request: RestoreRequest, against places: [SystemPath]) async throws {
        let administration = try call.administration
        for path in request.paths {
            let names = path.bytes.split(separator: Self.slash)
            guard !names.contains(where: { $0.elementsEqual("..".utf8) }) else {
                throw Failure(.usage, "\"path\" must not contain \"..\"")
            }
            let destination = await administration.resolve(request.target.bytes + path.bytes)
            for place in places {
                if place.isAt(orBelow: destination), place != destination {
                    let rest = place.dropFirst(destination == [Self.slash] ? 0 : destination.count)
                    let inside = path.bytes + rest
                    if try await exists(inside, in: request.snapshot) { throw Self.refusal(place) }
                } else if destination.isAt(orBelow: place) {
                    throw Self.refusal(place)
                }
            }
        }
    }

    /// Also if something other than a folder lies on the way to it, which would replace the folder that is there.
    private func exists(_ path: SystemPath, in snapshot: String) async throws -> Bool {
        var names = path.split(separator: Self.slash)
        let depth = names.count
        while !names.isEmpty {
            let look = LookRequest(snapshot: snapshot, path: RawText(bytes: names.flatMap { [Self.slash] + $0 }))
            do {
                return try await call.perform(look).entry.kind != .directory || names.count == depth
            } catch {
                guard Failure(explaining: error).kind == .notFound else { throw error }
                names.removeLast()
            }
        }
        return false
    }

    private static func refusal(_ place: SystemPath) -> Failure {
        Failure(
            .usage, "this restore would write to \(RawText(bytes: place)), which belongs to the node",
            hint: "restore to another folder, or leave that path out of the selection")
    }
}
