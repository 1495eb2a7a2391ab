/// Decides whether a folder lost so much that its disk is probably not mounted, or its files were deleted by mistake.
enum ShrinkRule {
    struct Size: Sendable, Equatable {
        var files = 0
        var bytes: Int64 = 0
    }

    /// What one snapshot has of one root.
    struct Contents: Sendable, Equatable {
        var size = Size()
        /// Its large and its watched subfolders at any depth, by path. Any of them may be a mount point.
        var subfolders: [[UInt8]: Size] = [:]
    }

    struct Loss: Sendable, Equatable {
        /// Empty for the root itself.
        var subfolder: [UInt8] = []
        var before: Size
        var after: Size
    }

    /// - Parameter isMarked: the root was found shrunk before. Removing the empty mount point does not clear that.
    /// - Parameter unreadable: subfolders that the backup could not list. Their files count, however few.
    static func loss(
        from old: Contents, to new: Contents, isMarked: Bool = false, unreadable: Set<[UInt8]> = []
    ) -> Loss? {
        let (before, after) = (old.size, new.size)
        if before.files > 0 && after.files == 0 || before.bytes > 0 && after.bytes == 0
            || before.files >= 10 && after.files <= before.files / 4
            || before.bytes >= manyBytes && after.bytes <= before.bytes / 10
        {
            return Loss(before: before, after: after)
        }
        // A subfolder that is gone was deleted or moved. One that is still there and empty looks like a mount point.
        let emptied = old.subfolders.filter { path, size in
            let now = new.subfolders[path]
            if unreadable.contains(path), size.files > 0, now?.files == 0 { return true }
            return isLarge(size, in: before) && (now.map { isAlmostEmpty($0, comparedTo: size) } ?? isMarked)
        }
        return emptied.min { $0.key.lexicographicallyPrecedes($1.key) }.map {
            Loss(subfolder: $0.key, before: $0.value, after: new.subfolders[$0.key] ?? Size())
        }
    }

    private static let manyBytes: Int64 = 16 << 20

    /// Programs, and people, leave stray files in a mount point while its disk is away.
    private static func isAlmostEmpty(_ now: Size, comparedTo before: Size) -> Bool {
        now.files <= max(before.files / 20, 1) && now.bytes <= before.bytes / 20
    }

    static func isLarge(_ subfolder: Size, in root: Size) -> Bool {
        subfolder.files >= 20 && subfolder.files >= root.files / 10
            || (subfolder.files >= 20 || subfolder.bytes >= manyBytes) && subfolder.bytes > root.bytes / 10
    }

    /// Compares `new` with the last of `earlier` in which the root was whole. Measuring against the snapshot just before
    /// would let a second empty backup pass.
    /// - Parameter earlier: oldest first.
    static func loss(
        since earlier: [Contents], to new: Contents, isMarked: Bool = false, unreadable: Set<[UInt8]> = []
    ) -> (baseline: Int, loss: Loss)? {
        guard var whole = earlier.indices.first else { return nil }
        for index in earlier.indices.dropFirst()
        where loss(from: earlier[whole], to: earlier[index], isMarked: isMarked, unreadable: unreadable) == nil {
            whole = index
        }
        return loss(from: earlier[whole], to: new, isMarked: isMarked, unreadable: unreadable).map { (whole, $0) }
    }
}
