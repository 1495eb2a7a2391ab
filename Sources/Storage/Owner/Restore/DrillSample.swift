import QuloudCore

/// Draws files of a snapshot at random, each as likely as any other, in one pass over the manifest.
struct DrillSample: Sendable {
    private let count: Int
    private var seen = 0
    private(set) var files: [TreePath] = []

    init(count: Int) { self.count = count }

    /// - Parameter draw: from 0 up to 1.
    mutating func note(_ path: TreePath, draw: Double) {
        seen += 1
        if files.count < count {
            files.append(path)
        } else {
            let place = Int(draw * Double(seen))
            if place < count { files[place] = path }
        }
    }
}
