import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud holdings export`
struct HandBackCommand: Command {
    var member: String
    var folder: RawText

    func run(_ session: Session) async throws {
        let folder = session.absolute(folder)
        // A wrong name must leave the disk as it is.
        _ = try await session.perform(HandBackRequest(member, to: nil))
        try await StoreCheck.requireMounted(folder.text)
        try await DiskNode(folder: folder.text).prepare(besides: session.existingNode().configuration)
        let report = try await session.perform(HandBackRequest(member, to: folder))
        try session.conclude(report, text: report.text(folder: folder), report.shortfall)
    }
}
