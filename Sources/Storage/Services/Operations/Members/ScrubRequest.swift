import QuloudCore
import QuloudHolder

/// `quloud scrub`: reads every blob back now.
package struct ScrubRequest: Operation {
    package static let name = "scrub"
    package static let fabricNeed = FabricNeed.never
    package var canPause: Bool { true }

    package init() {}

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> ScrubReport {
        var report = ScrubReport(chunks: 0, damaged: 0, totalDamaged: 0, seconds: 0)
        try await scrub(node.mainHolder(), into: &report)
        guard node.holder != nil else { return report }
        let members = report
        do {
            if let strangers = try node.roles.strangerStore() { try await scrub(strangers, into: &report) }
        } catch {
            try Task.checkCancellation()
            // Reading the members' store may have taken hours, so its result must not be lost.
            let checked = Wording.count(members.chunks, "chunk")
            let text = "checked \(checked) of members: \(Wording.number(members.totalDamaged)) damaged or missing"
            emit(.note(NoteReport(isWarning: true, text: text)))
            guard members.totalDamaged > 0 else { throw error }
            let failure = Failure(explaining: error)
            throw Failure(.loss, failure.message, hint: failure.hint)
        }
        return report
    }

    private func scrub(_ holder: HolderService, into report: inout ScrubReport) async throws {
        report.chunks += try await holder.context.index.usage().chunks
        let start = holder.context.time.uptime
        let damaged = try await holder.scrubAll()
        let usage = try await holder.context.index.usage()
        report.damaged += damaged
        report.totalDamaged += max(damaged, usage.damagedChunks + usage.missingChunks)
        report.seconds += (holder.context.time.uptime - start).inSeconds
    }
}

extension NodeServices {
    /// The holder for members, or else the one for strangers.
    func mainHolder() throws(Failure) -> HolderService {
        if try roles.holder() == nil, let strangers = try roles.strangerStore() { return strangers }
        return try requiredHolder()
    }

    func requiredHolder() throws(Failure) -> HolderService {
        if let holder = try roles.holder() { return holder }
        throw Failure(
            .notFound, "the daemon is not running, or does not have the holder role",
            hint: "check that `[holder] enabled` is true, and start the daemon with `quloud node`")
    }
}
