import QuloudCore

package struct DrillReport: Codable, Sendable, Equatable {
    /// The backup set; empty for snapshots without one.
    package var set: String
    package var snapshot: String
    package var files: Int
    package var bytes: Int64
    /// Files that were compared byte by byte with those on this machine.
    package var compared: Int
    /// Files that could not be restored correctly.
    package var failed: [RawText]
    package var firstFileSeconds: Double?
    package var seconds: Double
    /// Folders that were empty or much smaller in this snapshot, so the drill says little about them.
    package var shrunk: [Recoverability.ShrunkFolder]?
    /// Files that came back, but have other content on this machine under an unchanged size and times.
    package var differing: [RawText]?
}
