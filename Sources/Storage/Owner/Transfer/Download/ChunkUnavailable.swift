import QuloudCore

package struct ChunkUnavailable: Error, Sendable, Equatable {
    package let chunk: ChunkID
    /// Destinations that may have it, and why each did not return it.
    package let attempts: [String]

    /// A holder had other bytes than the chunk's id stands for.
    package var metDamage = false
    /// What to do about one of those destinations, if its fault is known.
    var hint: String?
}

extension ChunkUnavailable: ExplainedError {
    package var failure: Failure {
        let reasons = attempts.isEmpty ? "no holder is known to have it" : attempts.joined(separator: "; ")
        return Failure(
            .failed, "cannot fetch chunk \(chunk.short): \(reasons)",
            hint: hint
                ?? "start the holders that store it and try again; `quloud audit` shows which holders are offline")
    }
}
