import QuloudCore
import QuloudHolder

/// `quloud scrub`: reads every blob back now.
package struct ScrubRequest: Operation {
    package static let name = "scrub"
    package static let fabricNeed = FabricNeed.never
    package var canPause: Bool { true }

    package init() {}

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> ScrubReport {
        let holder = try node.requiredHolder()
        let chunks = try await holder.context.index.usage().chunks
        let start = holder.context.time.uptime
        let damaged = try await holder.scrubAll()
        let usage = try await holder.context.index.usage()
        return ScrubReport(
            chunks: chunks, damaged: damaged, totalDamaged: max(damaged, usage.damagedChunks + usage.missingChunks),
            seconds: (holder.context.time.uptime - start).inSeconds)
    }
}

extension NodeServices {
    func requiredHolder() throws(Failure) -> HolderService {
        if let holder = try roles.holder() { return holder }
        throw Failure(
            .notFound, "the daemon is not running, or does not have the holder role",
            hint: "check that `[holder] enabled` is true, and start the daemon with `quloud node`")
    }
}
