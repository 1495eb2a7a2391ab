import QuloudCore
import Testing

@Suite struct RestoreFenceTests {
    private var fence: RestoreFence {
        var fence = RestoreFence(folders: RestoreFence.usualFolders, caller: 900, standIn: 901)
        (fence.homes, fence.callerGroups) = (["/srv/people/bob"], [800])
        return fence
    }

    private func attributes(_ mode: UInt16, user: UInt32 = 1000, group: UInt32 = 100) -> EntryAttributes {
        EntryAttributes(mode: mode, user: user, group: group, modifiedSeconds: 0, modifiedNanoseconds: 0)
    }

    @Test(arguments: [
        ("srv/a", true), ("volume2/a/.git", true), ("home/ada/Documents/.git", true), ("srv/people/bob/a", true),
        ("srv", false), ("srv2/a", false), ("etc/passwd", false), ("volume1", false), ("home/ada/.ssh/keys", false),
        ("home/.ecryptfs/a", false), ("srv/people/bob/.bashrc", false), ("srv/.Quloud-Aside/a", false),
    ])
    func theHelperWritesOnlyBelowTheAllowedFolders(path: String, isAllowed: Bool) throws {
        #expect((fence.refusal(of: try #require(TreePath(Array(path.utf8)))) == nil) == isAllowed)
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
