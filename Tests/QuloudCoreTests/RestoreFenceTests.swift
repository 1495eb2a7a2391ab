import QuloudCore
import Testing

@Suite struct RestoreFenceTests {
    private var fence: RestoreFence {
        var fence = RestoreFence(folders: RestoreFence.usualFolders, caller: 900, standIn: 901)
        (fence.homes, fence.callerGroups) = (["/srv/people/bob"], [800])
        fence.loginPlaces = ["/mnt/keys/ada"]
        return fence
    }

    private func attributes(_ mode: UInt16, user: UInt32 = 1000, group: UInt32 = 100) -> EntryAttributes {
        EntryAttributes(mode: mode, user: user, group: group, modifiedSeconds: 0, modifiedNanoseconds: 0)
    }

    @Test(arguments: [
        ("srv/a", true), ("volume2/a/.git", true), ("home/ada/Documents/.git", true), ("srv/people/bob/a", true),
        ("srv", false), ("srv2/a", false), ("etc/passwd", false), ("volume1", false), ("home/ada/.ssh/keys", false),
        ("home/.ecryptfs/a", false), ("srv/people/bob/.bashrc", false), ("srv/.Quloud-Aside/a", false),
        ("mnt/homes/ada/.ssh/authorized_keys", false), ("home/DOMAIN/eve/.ssh", false), ("mnt/a/.SSH/b", false),
        ("mnt/a/.\u{DF}h", false), ("mnt/a/.profile", false), ("mnt/a/.config/systemd/user/a", false),
        ("mnt/a/.config/plex/a", true), ("mnt/a/ssh", true), ("mnt/keys/ada", false), ("mnt/keys/ada/a", false),
        ("mnt/keys/adam", true),
    ])
    func theHelperWritesOnlyBelowTheAllowedFolders(path: String, isAllowed: Bool) throws {
        #expect((fence.refusal(of: try #require(TreePath(Array(path.utf8)))) == nil) == isAllowed)
    }

    @Test(arguments: [
        ("mnt/a/.config", false), ("mnt/a/.local/share", false), ("mnt/keys", false), ("mnt/a/.cache", true),
    ])
    func noLinkLeadsALoginElsewhere(path: String, isAllowed: Bool) throws {
        #expect((fence.refusal(ofLinkAt: try #require(TreePath(Array(path.utf8)))) == nil) == isAllowed)
    }

    private func folder(_ mode: UInt16, user: UInt32, group: UInt32, _ name: [UInt8], _ entry: [UInt8])
        -> EntryAttributes
    {
        var folder = attributes(mode, user: user, group: group)
        folder.xattrs = [ExtendedAttribute(name: name, value: [2, 0, 0, 0] + entry)]
        return folder
    }

    @Test func aDefaultListMustNotLetTheNodeWrite() {
        func passes(_ entry: [UInt8], group: UInt32 = 100) -> Bool {
            fence.passesWritingOn(
                folder(0o755, user: 1000, group: group, ExtendedAttribute.defaultAccessControl, entry))
        }
        #expect(passes([0x02, 0, 7, 0, 0x84, 3, 0, 0]), "the node's user")
        #expect(passes([0x08, 0, 7, 0, 0x20, 3, 0, 0]), "one of its groups")
        #expect(passes([0x04, 0, 7, 0, 0, 0, 0, 0], group: 800), "the folder's group")
        #expect(passes([0x20, 0, 7, 0, 0, 0, 0, 0]), "everybody")
        #expect(!passes([0x02, 0, 5, 0, 0x84, 3, 0, 0]), "it may read")
        #expect(!passes([0x02, 0, 7, 0, 0xE9, 3, 0, 0]), "another user may write")
        #expect(!passes([0x04, 0, 7, 0, 0, 0, 0, 0]))
    }

    @Test func aFolderThatOthersWriteToIsNotRootsAlone() {
        let listed = folder(0o775, user: 0, group: 0, ExtendedAttribute.accessControl, [0x02, 0, 7, 0, 0xE8, 3, 0, 0])
        let shared = [attributes(0o2775, user: 0), attributes(0o1777, user: 0, group: 0), attributes(0o755), listed]
        #expect(shared.filter(RestoreFence.isOnlyForRoot).isEmpty)
        #expect(RestoreFence.isOnlyForRoot(attributes(0o755, user: 0)))
        #expect(RestoreFence.isOnlyForRoot(attributes(0o775, user: 0, group: 0)))
    }

    @Test func theHelperGivesNobodyPrivileges() {
        for refused in [attributes(0o644, user: 0), attributes(0o4755), attributes(0o2755)] {
            #expect(fence.refusal(of: .file, refused) != nil)
        }
        #expect(
            fence.refusal(of: .file, attributes(0o755)) == nil
                && fence.refusal(of: .directory, attributes(0o2775)) == nil)
        for name in ["security.capability", "trusted.x", "user.x", "system.posix_acl_access"] {
            let isAllowed = RestoreFence.allows(ExtendedAttribute(name: Array(name.utf8), value: []))
            #expect(isAllowed == (name.hasPrefix("user") || name.hasPrefix("system")))
        }
    }

    @Test func aFolderIsOpenIfTheNodeCouldDeleteInIt() {
        let open = [
            attributes(0o777), attributes(0o500, user: 900), attributes(0o770, group: 800),
            attributes(0o1700, user: 900),
        ]
        #expect(open.allSatisfy(fence.isOpen))
        #expect(![attributes(0o775), attributes(0o1777), attributes(0o750, group: 800)].contains(where: fence.isOpen))
    }
}
