import QuloudCore

package struct ChunkUnavailable: Error, Sendable, Equatable {
    package let chunk: ChunkID
    /// Destinations that may have it, and why each did not return it.
    package let attempts: [String]

    /// A holder had other bytes than the chunk's id stands for.
    package var metDamage = false
    /// What to do about one of those destinations, if its fault is known.
    var hint: String?
    /// Every destination that the catalog names has refused it or was declared lost, so starting one is no remedy.
    var isLost = false
}

extension ChunkUnavailable: ExplainedError {
    package var failure: Failure {
        let reasons = attempts.isEmpty ? "no replica of it is known" : attempts.joined(separator: "; ")
        return Failure(
            .failed, "cannot fetch chunk \(chunk.short): \(reasons)",
            hint: isLost
                ? "no current holder or store is known to have this data; unless `quloud status` shows one as "
                    + "missing, try another snapshot, or `quloud repair` if the file is still there unchanged"
                : hint ?? "\(Wording.connectAll) and try again; `quloud status` shows which are missing")
    }
}
