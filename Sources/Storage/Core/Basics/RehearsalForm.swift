/// How much of a recovery a rehearsal does.
package enum RehearsalForm: String, Codable, Sendable, CaseIterable {
    /// All that `quloud recover` does.
    case full
    /// Of the snapshots, only the newest are read, and of their chunks and a store's packs only samples.
    case light
}
