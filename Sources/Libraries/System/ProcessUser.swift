import CSystem
import Glibc

/// The user that this process runs as.
package enum ProcessUser {
    package static var isRoot: Bool { geteuid() == 0 }

    /// Root began it as another user: it may write everywhere.
    package static var hasRightsOfRoot: Bool { quloud_has_rights_of_root() == 1 }

    /// To whom a file or folder belongs; nil when there is none.
    package static func owner(of path: String) -> UInt32? {
        var status = stat()
        return stat(path, &status) == 0 ? status.st_uid : nil
    }

    /// Root's process begins anew as `user`, and can still read and restore everybody's files. Returns only when there is no such user, or
    /// the system refuses.
    package static func begin(as user: UInt32) throws(Errno) {
        guard let entry = getpwuid(user) else { return }
        let (program, leading) = OwnProgram.command
        let own = ProcessArguments.all()
        let words = own.prefix(1) + leading.map { Array($0.utf8) } + own.dropFirst()
        let code = withCStrings(Array(words)) {
            quloud_begin_anew_as(user, entry.pointee.pw_gid, entry.pointee.pw_name, program, $0)
        }
        throw Errno(code, "setuid")
    }
}
