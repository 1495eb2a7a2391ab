import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudServices

extension QuloudNode {
    /// A configuration file belongs to one node. A second one would write its settings there, and later commands and
    /// the service would still find the first.
    package static func refuseSharing(_ file: String, of own: Configuration, with wanted: Configuration) throws(Failure)
    {
        let (taken, other) = (own.directory, wanted.directory)
        guard taken.hasNode || taken.hasOwner else { return }
        var (one, two) = (stat(), stat())
        let isSame =
            stat(taken.path, &one) == 0 && stat(other.path, &two) == 0
            && (one.st_dev, one.st_ino) == (two.st_dev, two.st_ino)
        guard !isSame else { return }
        throw Failure(
            .usage, "cannot use --data-dir \(other.path): \(file) belongs to the node in \(taken.path)",
            hint: "for a second node, also name a new file with --config; to replace that node, stop it, rename "
                + "\(taken.path) and \(file), and run the command without --data-dir")
    }
}
