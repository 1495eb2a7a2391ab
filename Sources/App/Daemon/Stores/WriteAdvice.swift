import Glibc
import QuloudCore
import QuloudSystem

/// What lets the node write to a disk whose file system has no owners, where `chown` and `install -o` fail.
enum WriteAdvice {
    /// nil if its files have owners. Touches no disk.
    static func ifOwnerless(_ folder: String, store: String = "NAME") -> String? {
        guard let mount = MountTable.mount(holding: Array(folder.utf8)) else { return nil }
        return ifOwnerless(mount, store: store, user: geteuid(), mountsDisks: DiskMount.isAvailable)
    }

    static func ifOwnerless(_ mount: MountTable.Mount, store: String, user: UInt32, mountsDisks: Bool) -> String? {
        guard DiskMount.ownerless.contains(mount.type) else { return nil }
        let unmount = "`sudo umount \(Wording.argument(bytes: mount.folder))`"
        let remedy =
            mountsDisks && mount.source.hasPrefix("/dev/")
            ? "then `\(MountRule.command(store, mount.source))`"
            : "mount it again with `-o uid=\(user),umask=077`"
        return "exFAT, FAT and NTFS have to be mounted for the node's user: run \(unmount), and \(remedy)"
    }
}
