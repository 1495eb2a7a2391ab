import QuloudCore
import QuloudPresentation
import QuloudServices

extension Route {
    /// Invitations, quotas and departures.
    static let members: [Route] = [
        .post("members/join", .password) { call in
            struct Body: Decodable { let invitation: String }
            return .json(["host": try await call.administration.join(invitation: try call.body(Body.self).invitation)])
        },
        .get("members") { try await $0.report(FriendsRequest()) },
        .post("members/invite", .session, invite),
        .post("members/quota", .session) { call in
            let body = try call.body(Member.self)
            let request = GrantRequest(try body.bytes(), to: body.name, returnWithin: body.withinSeconds?.span)
            let report = try await call.perform(request)
            return .outcome(report, report.grantText(.current))
        },
        .post("members/rename", .session) { call in
            struct Body: Decodable { let name: String, newName: String }
            let body = try call.body(Body.self)
            return try await call.report(RenameFriendRequest(body.name, to: body.newName))
        },
        .post("members/remove", .password) { call in
            let body = try call.body(Member.self)
            let request = RemoveFriendRequest(body.name, isForced: body.force == true)
            return try call.begin("Removal of \(body.name)", request) { ($0.removalText, nil) }
        },
        .post("members/lost", .password) { call in
            let report = try await call.perform(DeclareLostRequest(try call.body(Member.self).name))
            return .outcome(report, report.text)
        },
        .get("strangers", .session) { try await $0.report(StrangersRequest()) },
        .post("strangers/expel", .password) { call in
            let body = try call.body(Member.self)
            return try await call.report(ExpelStrangerRequest(body.name, isForced: body.force == true))
        },
        .post("strangers/spare", .session) { try await $0.report(SpareStrangersRequest()) },
        .post("drain", .session) { call in
            struct Body: Decodable { let withinSeconds: Seconds? }
            let report = try await call.perform(DrainRequest(within: try call.body(Body.self).withinSeconds?.span))
            return .outcome(report, report.text(.current))
        },
    ]

    private struct Member: Decodable {
        let name: String
        let size: String?
        let withinSeconds: Seconds?
        let force: Bool?
        let isTicket: Bool?
        let replaces: Bool?

        func bytes() throws(Failure) -> Int64? {
            guard let size else { return nil }
            do { return Int64(try ByteSize.read(size)) } catch {
                throw Failure(.usage, "\"\(size)\" \(error.complaint)")
            }
        }
    }

    private static func invite(_ call: Call) async throws -> HTTPResponse {
        struct Invitation: Encodable {
            let report: InviteReport
            let qr: [String]
            let warnings: [String]
        }
        let body = try call.body(Member.self)
        // The old machine is locked out when the new one joins.
        if body.replaces == true { try await call.require(.password) }
        var request = InviteRequest(body.name, isTicket: body.isTicket == true, within: body.withinSeconds?.span)
        request.replaces = body.replaces
        request.quotaBytes = try body.bytes()
        let notes = WarningList()
        let report = try await call.service.node.perform(request, emit: notes.add)
        return .json(
            Invitation(
                report: report,
                qr: QRCode("sudo quloud join \(Wording.argument(report.address)) \(report.code)")?.rows ?? [],
                warnings: notes.lines + [report.warning].compactMap(\.self)))
    }
}
