extension EntryAttributes {
    /// In words, what is here other than it was saved; empty when nothing is. Attributes that a file system or a policy adds by
    /// itself do not count, and a time is the same when it is as near as a file system of coarse times can have it.
    package func differences(from saved: EntryAttributes, isLink: Bool = false) -> [String] {
        var found: [String] = []
        if !isLink, mode != saved.mode {
            found.append("mode \(String(mode, radix: 8)) instead of \(String(saved.mode, radix: 8))")
        }
        if user != saved.user, saved.user != Self.anybody { found.append("user \(user) instead of \(saved.user)") }
        if group != saved.group, saved.group != Self.anybody {
            found.append("group \(group) instead of \(saved.group)")
        }
        if !hasSameTime(as: saved) { found.append("a different modification time") }
        let wanted = Dictionary(saved.xattrs.map { ($0.name, $0.value) }, uniquingKeysWith: { first, _ in first })
        let here = Dictionary(xattrs.map { ($0.name, $0.value) }, uniquingKeysWith: { first, _ in first })
        for name in wanted.keys.filter({ here[$0] != wanted[$0] }).sorted(by: { $0.lexicographicallyPrecedes($1) }) {
            found.append("a missing or different extended attribute \(String(decoding: name, as: UTF8.self))")
        }
        for attribute in xattrs where wanted[attribute.name] == nil && attribute.isExact {
            found.append("an extra extended attribute \(String(decoding: attribute.name, as: UTF8.self))")
        }
        return found
    }

    package func hasSameTime(as saved: EntryAttributes) -> Bool {
        if (modifiedSeconds, modifiedNanoseconds) == (saved.modifiedSeconds, saved.modifiedNanoseconds) { return true }
        let (apart, overflow) = modifiedSeconds.subtractingReportingOverflow(saved.modifiedSeconds)
        return modifiedNanoseconds % 100 == 0 && !overflow && (-2...2).contains(apart)
    }
}

extension ExtendedAttribute {
    package static let accessControl = Array("system.posix_acl_access".utf8)
    package static let defaultAccessControl = Array("system.posix_acl_default".utf8)

    /// Whether its absence was saved, too: access control lists and what users set, other than what systems add.
    package static func isExact(_ name: [UInt8]) -> Bool {
        name == accessControl || name == defaultAccessControl || name.starts(with: Array("user.".utf8))
    }

    var isExact: Bool { Self.isExact(name) }
}
