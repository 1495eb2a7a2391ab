import QuloudCore
import QuloudDatabases
import QuloudEventLogs
import QuloudPresentation
import QuloudServices

extension Route {
    /// The node's state, its routine work, and sessions.
    static let node: [Route] = [
        .get("events") { call in
            let after = call.request.text("after").flatMap { Int64($0) } ?? 0
            let limit = call.request.text("limit").flatMap { Int($0) } ?? 1000
            return try await call.report(EventsRequest(limit: min(limit, 1000), after: after))
        },
        .get("databases") { try await $0.report(DatabasesRequest()) },
        .get("logs") { try await $0.report(LogsRequest()) },
        .get("jobs") { .json($0.jobs.all.map(JobState.init)) },
        .get("if-lost") { call in
            var report = try await call.perform(IfLostRequest(try call.parameter("lost")))
            for index in report.backups.indices {
                report.backups[index].paths = Array(report.backups[index].paths.prefix(100))
            }
            return .json(report)
        },
        .post("backup") { call in
            struct Body: Decodable { let set: String }
            let set = try call.body(Body.self).set
            return try call.begin("Backup of \(set)", BackupRequest(set: set)) { report in
                let files = HumanText.count(report.files, "file")
                let new = HumanText.bytes(Int(report.newSealedBytes))
                return ("backed up \(files), \(new) of new data", report.shortfall)
            }
        },
        .post("audit") { try $0.begin("Audit", AuditRequest()) { ($0.text.firstLine, $0.loss) } },
        .post("heal") { try $0.begin("Repair", HealRequest()) { ($0.text.firstLine, $0.shortfall) } },
        .post("drill") { call in
            try call.begin("Restore drill", DrillRequest()) { reports in
                let (files, failed) = (reports.reduce(0) { $0 + $1.files }, reports.flatMap(\.failed))
                let loss = Failure(.loss, "\(HumanText.count(failed.count, "file")) could not be restored")
                return ("tested \(HumanText.count(files, "file"))", failed.isEmpty ? nil : loss)
            }
        },
        .post("rehearse") { call in
            struct Body: Decodable { let destinations: [String]? }
            let named = try call.body(Body.self).destinations ?? []
            return try call.begin("Recovery rehearsal", RehearsalRequest(destinations: named)) { reports in
                (reports.map(\.text).joined(separator: "; "), reports.shortfall(areNamed: !named.isEmpty))
            }
        },
        .post("pause") { call in
            struct Body: Decodable { let seconds: Double }
            return try await call.report(PauseRequest(for: Duration(reported: try call.body(Body.self).seconds)))
        },
        .post("resume") { try await $0.report(PauseRequest(for: nil)) },
        .get("operations") { try await $0.report(OperationsRequest()) },
        .post("operations/pause") { try await control(.pause, $0) },
        .post("operations/resume") { try await control(.resume, $0) },
        .post("operations/cancel") { try await control(.cancel, $0) },
        .post("leave") { call in
            try await call.service.access.leave(call.request)
            return .empty
        },
        .post("password", .session, SignIn.setPassword),
        .post("phrase", .password) { .json(try await $0.administration.phrase()) },
        .get("sheet", .session) { call in
            guard let owner = try await call.perform(StatusRequest()).owner else {
                throw Failure(.notFound, "this node has no backups of its own, or cannot open them")
            }
            return .json(try await call.administration.sheet(for: owner))
        },
        .post("phrase/verify", .session) { call in
            struct Body: Decodable { let phrase: String }
            let words = try call.administration.words(in: try call.body(Body.self).phrase)
            _ = try await call.perform(PhraseCheckRequest(words))
            try await call.service.access.login.setPhraseUnchecked(false)
            return .empty
        },
        .post("phrase/checked", .session) { call in
            try await call.service.access.login.setPhraseUnchecked(false)
            return .empty
        },
    ]

    private static func control(_ order: ControlOperationRequest.Order, _ call: Call) async throws -> HTTPResponse {
        struct Body: Decodable { let id: Int }
        return try await call.report(ControlOperationRequest(order, try call.body(Body.self).id))
    }
}

extension String {
    fileprivate var firstLine: String { split(separator: "\n").first.map(String.init) ?? "" }
}
