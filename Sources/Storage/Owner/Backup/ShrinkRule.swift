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

    /// - Parameter isMarked: the root was found shrunk before. Removing the empty mount point does not clear that.
    static func loss(from old: Contents, to new: Contents, isMarked: Bool = false) -> Loss? {
        let (before, after) = (old.size, new.size)
        if before.files > 0 && after.files == 0 || before.files >= 10 && after.files <= before.files / 4
            || before.bytes >= 16 << 20 && after.bytes <= before.bytes / 10
        {
            return Loss(before: before, after: after)
        }
        // A subfolder that is gone was deleted or moved. One that is still there and empty looks like a mount point.
        let emptied = old.subfolders.filter {
            isLarge($0.value, in: before) && (new.subfolders[$0.key].map { $0.files == 0 } ?? isMarked)
        }
        return emptied.min { $0.key.lexicographicallyPrecedes($1.key) }.map {
            Loss(subfolder: $0.key, before: $0.value, after: Size())
        }
    }

    /// Well below `isLarge`, so that a large folder that lost a few files is still seen to be there.
    static func isNotable(_ subfolder: Size, in root: Size) -> Bool {
        subfolder.files == 0
            || subfolder.files >= 5 && (subfolder.files >= root.files / 40 || subfolder.bytes > root.bytes / 40)
    }

    private static func isLarge(_ subfolder: Size, in root: Size) -> Bool {
        subfolder.files >= 20 && (subfolder.files >= root.files / 10 || subfolder.bytes > root.bytes / 10)
    }

    /// Compares `new` with the last of `earlier` in which the root was whole. Measuring against the snapshot just before
    /// would let a second empty backup pass.
    /// - Parameter earlier: oldest first.
    static func loss(since earlier: [Contents], to new: Contents, isMarked: Bool = false) -> (
        baseline: Int, loss: Loss
    )? {
        guard var whole = earlier.indices.first else { return nil }
        for index in earlier.indices.dropFirst()
        where loss(from: earlier[whole], to: earlier[index], isMarked: isMarked) == nil {
            whole = index
        }
        return loss(from: earlier[whole], to: new, isMarked: isMarked).map { (whole, $0) }
    }
}
