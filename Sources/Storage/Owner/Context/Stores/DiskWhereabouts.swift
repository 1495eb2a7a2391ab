import QuloudCore

/// Where a disk is that is plugged in, although its store is not in its place. Such a disk is away, but not unplugged: it
/// would survive neither a fire nor an intruder.
package enum DiskWhereabouts: Sendable, Equatable {
    case unmounted
    /// With the folder that has the store now.
    case moved(to: String)

    /// The folders in which a store from `place` may be, now that its file system is mounted on `points`.
    package static func candidates(for place: String, on points: [String]) -> [String] {
        let names = place.split(separator: "/")
        let tails = (0...names.count).map { names.suffix($0).map { "/\($0)" }.joined() }
        return points.flatMap { point in tails.map { (point == "/" && !$0.isEmpty ? "" : point) + $0 } }
            .filter { $0 != place }
    }

    /// What brings the store back.
    /// - Parameter whereabouts: nil for a disk that is still mounted in its place.
    package static func remedy(_ whereabouts: Self?, name: String, place: String, uuid: String?) -> String {
        func add(_ place: String) -> String {
            "`sudo quloud stores add \(Wording.argument(name)) \(Wording.argument(place))`"
        }
        switch whereabouts {
        case nil: return "run \(add(place))"
        case .moved(let folder): return "run \(add(folder))"
        case .unmounted:
            guard let uuid, place == DiskVolume.mountPoint(ofUUID: uuid) else { return "mount it on \(place)" }
            return "unplug it and plug it in again, or run \(add("/dev/disk/by-uuid/\(uuid)"))"
        }
    }
}
