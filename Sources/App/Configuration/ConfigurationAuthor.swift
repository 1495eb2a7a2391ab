import Glibc

/// Who could have written a configuration file. Its commands must run with no more than that user's rights.
package enum ConfigurationAuthor: Sendable, Equatable {
    case root
    case user(UInt32)
    /// Several users can write to it, or it changed while it was read.
    case unknown

    /// Of what `read` finds in the file.
    package static func of<Value>(_ path: String, read: () -> Value) -> (author: Self, value: Value) {
        let before = statuses(of: path)
        let value = read()
        let after = statuses(of: path)
        // A rename changes that time too.
        let marks = [before, after].map {
            $0.map { [Int($0.st_ino & UInt(Int.max)), $0.st_ctim.tv_sec, $0.st_ctim.tv_nsec] }
        }
        guard let file = before.last, marks[0] == marks[1] else { return (.unknown, value) }
        let isShared = file.st_mode & 0o002 != 0 || file.st_mode & 0o020 != 0 && file.st_gid != 0
        if let user = before.map(\.st_uid).first(where: { $0 != 0 }) { return (.user(user), value) }
        return (isShared ? .unknown : .root, value)
    }

    /// Of the name, which may be a link, and of the file.
    private static func statuses(of path: String) -> [stat] {
        var (link, file) = (stat(), stat())
        return lstat(path, &link) == 0 && stat(path, &file) == 0 ? [link, file] : []
    }

    /// Whom root becomes for a service's file. The file names the data directory, so that proves nothing by itself.
    /// - Parameters:
    ///   - dataOwner: of the data directory that the file names.
    ///   - service: the owner of the service's usual data directory.
    package func user(dataOwner: UInt32?, service: UInt32?) -> UInt32? {
        let service = service == 0 ? nil : service
        return switch self {
        case .root: dataOwner
        case .user(let author): author == dataOwner ? author : service ?? author
        case .unknown: service ?? dataOwner
        }
    }
}
