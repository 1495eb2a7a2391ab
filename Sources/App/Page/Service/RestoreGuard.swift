import QuloudCore
import QuloudServices

/// Keeps restores from the web UI out of the node's own files. A restored configuration could bring shell commands.
struct RestoreGuard {
    let call: Call

    private static let slash = UInt8(ascii: "/")

    func check(_ request: RestoreRequest) async throws {
        let administration = try call.administration
        let places = try await administration.ownPlaces()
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
