/// Who can write where, which the helper must not change in the caller's favour or at root's cost.
extension RestoreFence {
    /// Whether the caller could write to such an entry by itself, or allow itself to.
    package func isWritable(_ attributes: EntryAttributes) -> Bool {
        let list = AccessList(attributes, named: ExtendedAttribute.accessControl)
        let isNamed = callerGroups.contains(attributes.group) || list.entries.contains(where: isForCaller)
        // With an ACL, the group's bits limit everybody whom it names.
        return attributes.user == caller || attributes.mode & 0o002 != 0 || isNamed && attributes.mode & 0o020 != 0
    }

    /// Whether the caller could delete other users' files in such a folder.
    package func isOpen(_ folder: EntryAttributes) -> Bool {
        folder.user == caller || folder.mode & 0o1000 == 0 && isWritable(folder)
    }

    /// Whether a folder's default ACL lets the caller write to what others create in it.
    package func passesWritingOn(_ folder: EntryAttributes) -> Bool {
        AccessList(folder, named: ExtendedAttribute.defaultAccessControl).writers.contains { entry in
            isForCaller(entry) || entry.subject == .others
                || entry.subject == .owningGroup && callerGroups.contains(folder.group)
        }
    }

    /// Whether what others create in a folder gets one of the caller's groups.
    package func passesGroupOn(_ folder: EntryAttributes) -> Bool {
        folder.mode & 0o2000 != 0 && callerGroups.contains(folder.group)
    }

    /// Whether only root can add to a folder, and may therefore trust all that is in it.
    package static func isOnlyForRoot(_ folder: EntryAttributes) -> Bool {
        guard folder.user == 0, folder.mode & 0o002 == 0 else { return false }
        guard folder.mode & 0o020 != 0 else { return true }
        let list = AccessList(folder, named: ExtendedAttribute.accessControl)
        guard !list.entries.isEmpty else { return folder.group == 0 }
        return list.writers.allSatisfy { entry in
            [.owner, .mask, .user(0), .group(0)].contains(entry.subject)
                || entry.subject == .owningGroup && folder.group == 0
        }
    }

    private func isForCaller(_ entry: AccessList.Entry) -> Bool {
        switch entry.subject {
        case .user(let number): number == caller
        case .group(let number): callerGroups.contains(number)
        case .owner, .owningGroup, .mask, .others: false
        }
    }
}
