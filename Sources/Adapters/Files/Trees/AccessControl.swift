/// POSIX access control lists, as Linux keeps them in an extended attribute: four bytes of version, then entries of two bytes of
/// tag, two of permissions and four of id, the low byte first.
enum AccessControl {
    private static let owningGroup: UInt8 = 0x04

    /// The mode for a file whose list cannot be set: the group's bits of the saved mode are what anybody in the list may have at
    /// most, so without the list the owning group gets no more than its own entry says.
    static func mode(_ mode: UInt16, without list: [UInt8]) -> UInt16 {
        var permissions: UInt16 = 0
        for start in stride(from: 4, to: list.count - 7, by: 8) where list[start] == owningGroup && list[start + 1] == 0
        {
            permissions = UInt16(list[start + 2]) & 7
        }
        return mode & ~0o070 | (mode & permissions << 3)
    }
}
