import QuloudCore

/// Signing in and out, and the password.
enum SignIn {
    private struct Session: Encodable {
        let key: String
        let goodForSeconds: Double
    }

    /// `POST session`, for anybody.
    static func open(_ call: Call) async throws -> HTTPResponse {
        struct Proof: Decodable { let code: String?, password: String? }
        let (proof, access) = (try call.body(Proof.self), call.service.access)
        if proof.code == nil, let password = proof.password {
            try await access.login.check(password, for: .signIn)
            return lasting(try await access.login.newSession())
        }
        guard let code = proof.code else { throw Failure(.usage, "send either \"code\" or \"password\"") }
        guard let key = access.session(for: code) else {
            return .failure(
                401,
                Failure(
                    .usage, "this sign-in link has expired or was already used",
                    hint: "run `quloud page` to get a new one"))
        }
        return .json(Session(key: key, goodForSeconds: Access.sessionGoodFor.inSeconds))
    }

    /// `GET access`, for anybody: what a browser has to show first.
    static func state(_ call: Call, isClosed: Bool) async throws -> HTTPResponse {
        let (access, request) = (call.service.access, call.request)
        let isSignedIn = access.isLetIn(request)
        // A full disk must not lock the user out; the session then ends at its old time.
        if let key = request.bearer { try? await access.login.renew(key) }
        return .json([
            "isSetUp": call.service.firstRun == nil, "hasPassword": access.login.hasPassword, "isSignedIn": isSignedIn,
            "showsStatus": !isClosed && call.service.firstRun == nil, "mayResetPassword": mayReset(call),
            "isPhraseUnchecked": isSignedIn && access.login.isPhraseUnchecked,
        ])
    }

    static func setPassword(_ call: Call) async throws -> HTTPResponse {
        struct Change: Decodable { let newPassword: String }
        let access = call.service.access
        if !mayReset(call) { try await call.require(.password) }
        let key = try await access.login.setPassword(try call.body(Change.self).newPassword)
        access.endLinks()
        return lasting(key)
    }

    /// A link shows that its holder can run commands as the node, but a browser left open shows nothing.
    private static func mayReset(_ call: Call) -> Bool {
        guard let age = call.service.access.ageOfLink(call.request) else { return false }
        return call.service.firstRun != nil || age < Access.resetGoodFor
    }

    private static func lasting(_ key: String) -> HTTPResponse {
        .json(Session(key: key, goodForSeconds: PasswordLogin.sessionGoodFor.inSeconds))
    }
}
