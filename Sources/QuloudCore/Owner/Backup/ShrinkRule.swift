/// Decides whether a folder lost so much that its disk is probably not mounted, or its files were deleted by mistake.
enum ShrinkRule {
    struct Size: Sendable, Equatable {
        var files = 0
        var bytes: Int64 = 0
    }

    /// What one snapshot has of one root.
    struct Contents: Sendable, Equatable {
        var size = Size()
        /// Its empty and its large subfolders at any depth, by path. Any of them may be a mount point.
        var subfolders: [[UInt8]: Size] = [:]
    }

    struct Loss: Sendable, Equatable {
        /// Empty for the root itself.
        var subfolder: [UInt8] = []
        var before: Size
        var after: Size
    }

    static func loss(from old: Contents, to new: Contents) -> Loss? {
        let (before, after) = (old.size, new.size)
        if before.files > 0 && after.files == 0 || before.files >= 10 && after.files <= before.files / 4
            || before.bytes >= 16 << 20 && after.bytes <= before.bytes / 10
        {
            return Loss(before: before, after: after)
        }
        // A subfolder that is gone was deleted or moved. One that is still there and empty looks like a mount point.
        let emptied = old.subfolders.filter { new.subfolders[$0.key]?.files == 0 && isLarge($0.value, in: before) }
        return emptied.min { $0.key.lexicographicallyPrecedes($1.key) }.map {
            Loss(subfolder: $0.key, before: $0.value, after: Size())
        }
    }

    static func isLarge(_ subfolder: Size, in root: Size) -> Bool {
        subfolder.files >= 20 && (subfolder.files >= root.files / 10 || subfolder.bytes > root.bytes / 10)
    }

    /// Compares `new` with the last of `earlier` in which the root was whole. Measuring against the snapshot just before
    /// would let a second empty backup pass.
    /// - Parameter earlier: oldest first.
    static func loss(since earlier: [Contents], to new: Contents) -> (baseline: Int, loss: Loss)? {
        guard var whole = earlier.indices.first else { return nil }
        for index in earlier.indices.dropFirst() where loss(from: earlier[whole], to: earlier[index]) == nil {
            whole = index
        }
        return loss(from: earlier[whole], to: new).map { (whole, $0) }
    }
}
