import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudEventLogs
import QuloudPresentation
import QuloudSystem

/// `quloud log prove`: a proof that others can check.
struct LogProveCommand: Command {
    var log: String
    var number: UInt64

    func run(_ session: Session) async throws {
        let report = try await session.perform(LogProveRequest(log: log, number: number))
        if report.witnesses == 0 {
            session.output.note("no witness has cosigned this event's part of the custody log yet")
        }
        session.output.result(report, text: report.text)
    }
}

/// `quloud log check`: holds a proof against its signatures. Needs no node.
struct LogCheckCommand: Command {
    var file: RawText
    var owner: HeadKey?
    var witnesses: [NoteKey] = []

    var worksAsNode: Bool { false }

    func run(_ session: Session) async throws {
        let bytes = try BoundedFile.read(session.absolute(file).text, sizeMax: EventProof.sizeMax)
        let report = ProvenEventReport(
            try EventProof(parsing: TextFile.utf8(bytes).filter { $0 != UInt8(ascii: "\r") }).check(
                by: owner, witnesses: witnesses))
        session.output.result(report, text: report.text(.current))
    }
}
