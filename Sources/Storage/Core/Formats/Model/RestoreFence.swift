/// What the restore helper may write, and where. Pure.
package struct RestoreFence: Codable, Sendable, Equatable {
    /// Absolute. A name may end in `*`.
    package var folders: [RawText]
    /// Home folders, under each of their names. Their dot entries run programs and grant logins.
    package var homes: Set<RawText> = []
    /// Where links and mounts show such entries under other names.
    package var loginPlaces: Set<RawText> = []
    /// The account that asks the helper, which must gain no power over existing files.
    package var caller: UInt32
    package var callerGroups: [UInt32] = []
    /// Owns the new folders that were root's.
    package var standIn: UInt32

    package static let standInName = "quloud-restore"
    /// Where there is no such user.
    package static let nobody: UInt32 = 65534
    package static let usualFolders: [RawText] = ["/srv", "/mnt", "/media", "/volume*", "/home"]

    package init(folders: [RawText], caller: UInt32, standIn: UInt32) {
        (self.folders, self.caller, self.standIn) = (folders, caller, standIn)
    }

    /// How many names the outermost allowed folder at or above the path has; nil if there is none.
    package func depth(of path: TreePath) -> Int? {
        let names = path.names
        let patterns = folders.map { $0.bytes.split(separator: UInt8(ascii: "/")) }
        return patterns.filter { pattern in
            pattern.count <= names.count
                && zip(pattern, names).allSatisfy {
                    $0.last == UInt8(ascii: "*") ? $1.starts(with: $0.dropLast()) : $0.elementsEqual($1)
                }
        }.map(\.count).min()
    }

    /// Why nothing may be made or changed there; nil if it may.
    package func refusal(of path: TreePath) -> String? {
        let names = path.names
        guard let depth = depth(of: path), depth < names.count else {
            return "is outside the folders that root has allowed"
        }
        if names.contains(where: RestoreLeftover.isReserved) { return "has a name that restores use themselves" }
        let hidden = names.indices.filter { names[$0].first == UInt8(ascii: ".") }
        let isOfHome = hidden.contains { index in
            index <= 2 && names[0].elementsEqual("home".utf8) || homes.contains(Self.absolute(names[..<index]))
        }
        if isOfHome { return "is a hidden entry of a home folder" }
        let isOfLogin =
            LoginEntries.contain(path)
            || !loginPlaces.isEmpty && names.indices.contains { loginPlaces.contains(Self.absolute(names[...$0])) }
        return isOfLogin ? "can grant a login, or run at one" : nil
    }

    /// Why no symbolic link may be made there; nil if it may.
    package func refusal(ofLinkAt path: TreePath) -> String? {
        let folder = Self.absolute(path.names[...]).bytes
        let redirects = LoginEntries.lie(below: path) || loginPlaces.contains { $0.bytes.isAt(orBelow: folder) }
        return redirects ? "is a link that would redirect a login's files" : nil
    }

    private static func absolute(_ names: ArraySlice<ArraySlice<UInt8>>) -> RawText {
        RawText(bytes: names.flatMap { [UInt8(ascii: "/")] + $0 })
    }

    /// Why no such entry may be made; nil if it may.
    package func refusal(of kind: SourceEntry.Kind, _ attributes: EntryAttributes) -> String? {
        switch kind {
        case .directory: nil
        case .special(.characterDevice), .special(.blockDevice), .unknown: "is a device"
        case _ where attributes.user == 0: "belongs to root"
        case _ where attributes.mode & 0o6000 != 0: "is setuid or setgid"
        default: nil
        }
    }

    /// Whether a restore may set this extended attribute. Others carry capabilities and security labels.
    package static func allows(_ attribute: ExtendedAttribute) -> Bool { ExtendedAttribute.isExact(attribute.name) }
}
