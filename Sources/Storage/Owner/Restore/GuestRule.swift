import QuloudCore

/// What files of somebody else may be on this machine: content, names and times. They belong to whoever brings them here, and give no program any
/// rights. Pure.
enum GuestRule {
    /// `nil` for devices, which are doors into this machine.
    static func record(_ record: ManifestRecord) -> ManifestRecord? {
        switch record {
        case .directory(let path, let attributes): .directory(path, own(attributes))
        case .file(let path, let attributes, let size, let segments):
            .file(path, own(attributes), size: size, segments)
        case .symlink(let path, let attributes, let target): .symlink(path, own(attributes), target: target)
        case .special(_, _, .characterDevice), .special(_, _, .blockDevice): nil
        case .special(let path, let attributes, let special): .special(path, own(attributes), special)
        case .hardLink, .more: record
        }
    }

    static func own(_ attributes: EntryAttributes) -> EntryAttributes {
        var own = attributes
        own.mode = attributes.mode & 0o777
        (own.user, own.group) = (EntryAttributes.anybody, EntryAttributes.anybody)
        // Others name rights of programs, and people of another machine.
        own.xattrs.removeAll { !$0.name.starts(with: "user.".utf8) }
        return own
    }
}
