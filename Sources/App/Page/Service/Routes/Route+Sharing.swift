import QuloudPresentation
import QuloudServices
import QuloudSharing

extension Route {
    /// Shares, and vaults with their trustees and readers.
    static let sharing: [Route] = [
        .get("shares") { try await $0.report(SharesRequest()) },
        .get("vaults") { try await $0.report(VaultsRequest()) },
        .get("requests") { try await $0.report(KeyRequestsRequest()) },
        .get("card") { try await $0.report(ContactRequest()) },
        .post("veto") { call in
            struct Body: Decodable { let request: String }
            return try await call.report(VetoRequest(try call.body(Body.self).request))
        },
        .post("shares/create", .session, bodyMax: selectionBodyMax, share),
        .post("shares/end", .session) { call in
            struct Body: Decodable { let share: String }
            let report = try await call.perform(EndShareRequest(share: try call.body(Body.self).share))
            return .outcome(report, report.text)
        },
        .post("vaults/create", .session) { try await $0.report(CreateVaultRequest(try $0.body(Vault.self).vault)) },
        .post("vaults/trust", .password) { call in
            struct Body: Decodable { let vault: String, trustees: [String], needed: Int? }
            let body = try call.body(Body.self)
            let report = try await call.perform(
                TrustVaultRequest(body.vault, trustees: body.trustees, needed: body.needed))
            return .outcome(report, report.text(.current), report.trustShortfall)
        },
        .post("vaults/entitle", .password, entitle),
        .post("vaults/end-entitlement", .session) { call in
            struct Body: Decodable { let vault: String, person: String }
            let body = try call.body(Body.self)
            let report = try await call.perform(EndEntitlementRequest(body.person, to: body.vault))
            return .outcome(report, report.text(.current), report.shortfall)
        },
    ]

    private struct Vault: Decodable { let vault: String }

    private static func share(_ call: Call) async throws -> HTTPResponse {
        struct Body: Decodable {
            let snapshot: String
            let paths: [EncodedPath]
            let recipient: String?
            let card: String?
            let reseal: Bool?
        }
        let body = try call.body(Body.self)
        var request = ShareRequest(snapshot: body.snapshot, paths: try body.paths.map { try $0.raw() })
        (request.recipient, request.card, request.reseals) = (body.recipient ?? "", body.card, body.reseal == true)
        let report = try await call.perform(request)
        return .outcome(report, report.text)
    }

    private static func entitle(_ call: Call) async throws -> HTTPResponse {
        struct Body: Decodable {
            let vault: String
            let card: String
            let until: Int64?
            let delaySeconds: Seconds?
        }
        let body = try call.body(Body.self)
        let report = try await call.perform(
            EntitleRequest(
                body.card, to: body.vault, from: nil, until: body.until, delay: body.delaySeconds?.span ?? .zero,
                isTransferable: false))
        return .outcome(report, report.text(.current), report.shortfall)
    }
}
