import QuloudCore
import QuloudPresentation
import QuloudServices
import QuloudSharing

extension Route {
    /// Restores through the restore helper, which can be undone.
    static let restores: [Route] = [
        .get("restores", .session) { .json(try await $0.administration.helper.restores()) },
        .post("restores/preview", .session, bodyMax: selectionBodyMax) { call in
            try await call.report(RestoreChangesRequest(try await checkedRestore(call)))
        },
        .post("restores/start", .session, bodyMax: selectionBodyMax) { call in
            let request = try await checkedRestore(call)
            let restore = request.selection.restore
            try await call.requireRightToWrite(overwriting: restore.overwrite)
            let place = SystemPath.normalised(restore.target.bytes).isEmpty ? "in place" : "to \(restore.target)"
            return try call.begin("Restore \(restore.all == true ? "of everything " : "")\(place)", request) {
                $0.outcome
            }
        },
        .post("restores/undo", .password) { call in
            struct Body: Decodable { let restore: String }
            let (id, helper) = (try call.body(Body.self).restore, try call.administration.helper)
            return try call.begin("Restore undone") { _ in
                let report = try await helper.undo(id)
                return (report.text, report.shortfall)
            }
        },
        .get("staging", .session) { .json(try await $0.administration.staging()) },
        .post("staging/clear", .password) { call in
            try await call.administration.clearStaging()
            return .empty
        },
        .post("shares/open", .session, openShare),
    ]

    private static func checkedRestore(_ call: Call) async throws -> UndoableRestoreRequest {
        struct Body: Decodable {
            let snapshot: String?
            let paths: [EncodedPath]?
            let all: Bool?
            let target: String
            let overwrite: Bool?
        }
        let body = try call.body(Body.self)
        let paths = try (body.paths ?? []).map { try $0.raw() }
        guard body.all == true ? body.snapshot == nil && paths.isEmpty : body.snapshot != nil && !paths.isEmpty else {
            throw Failure(.usage, "give either \"all\", or \"snapshot\" and \"paths\"")
        }
        var request = RestoreRequest(
            snapshot: body.snapshot ?? "latest", paths: paths, target: try RestoreGuard.target(body.target),
            overwrite: body.overwrite == true)
        (request.all, request.mapsOwners) = (body.all, true)
        try await RestoreGuard(call: call).check(throughHelper: request)
        return UndoableRestoreRequest(RestoreSelection(request, includes: [], excludes: []))
    }

    private static func openShare(_ call: Call) async throws -> HTTPResponse {
        struct Body: Decodable { let code: String, target: String }
        let body = try call.body(Body.self)
        var request = OpenShareRequest(code: body.code, target: try RestoreGuard.target(body.target))
        request.isUndoable = true
        try await RestoreGuard(call: call).check(anythingBelow: request.target)
        try await call.requireRightToWrite(overwriting: false)
        return try call.begin("Share opened in \(body.target)", request) { $0.outcome }
    }
}

extension Call {
    /// The helper creates files for any user, so even a restore that replaces nothing needs the password there.
    fileprivate func requireRightToWrite(overwriting: Bool) async throws {
        let isPrivileged = try await administration.helper.fence() != nil
        if overwriting || isPrivileged { try await require(.password) }
    }
}

extension RestoreReport {
    /// As the web UI tells it.
    var outcome: PageJobs.Result {
        var (text, rest) = (text(.current), self)
        if let kept {
            // In the browser, keeping them is a choice and not an oversight.
            rest.problems -= kept
            text += "; kept \(HumanText.count(kept, "existing file")) with other content"
        }
        guard let rootRemedy, let shortfall = rest.shortfall else { return (text, rest.shortfall) }
        return (
            text, Failure(shortfall.kind, shortfall.message, hint: "only root may restore the rest: \(rootRemedy)")
        )
    }
}
