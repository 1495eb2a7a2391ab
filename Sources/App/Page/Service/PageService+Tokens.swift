import QuloudCore
import QuloudDatabases

extension PageService {
    /// Looks at a request before its body is read, so that only an authorized client can send a large one. It may block.
    func screen(_ head: HTTPRequest) -> HTTPServer.Screening {
        var request = head
        if let secret = head.bearer, secret.hasPrefix(AccessToken.prefix) {
            do {
                let (hash, now) = (AccessToken.hash(secret), time.now.milliseconds)
                request.token = try tokens().first { $0.sha256 == hash && $0.expiresAt ?? .max > now }
            } catch {
                return .refuse(
                    .failure(500, Failure(.failed, "cannot read the tokens", hint: "run `quloud token list`")))
            }
        }
        let path = request.place.dropFirst(2).joined(separator: "/")
        if let bodyMax = API.routes.first(where: { $0.path == path })?.bodyMax, hasFullAccess(request) {
            return .read(bodyMax: bodyMax, nil)
        }
        guard let route = DataRoute(request) else { return .read(bodyMax: HTTPServer.bodyMax, request.token) }
        if let refusal = refusal(of: request, to: route) { return .refuse(refusal) }
        if route.action == .putDatabase, let uploadFolder {
            return .spool(to: uploadFolder, bodyMax: PutDatabaseRequest.sizeMax, request.token)
        }
        return .read(bodyMax: route.bodyMax, request.token)
    }

    /// A download has its ticket in place of a session.
    @Sendable func showsLogin(_ head: HTTPRequest) -> Bool {
        guard head.place.count == 2, head.place[0] == "download" else { return hasFullAccess(head) }
        return access.download(for: head.place[1]) != nil
    }

    /// nil if the request may use the route.
    func refusal(of request: HTTPRequest, to route: DataRoute) -> HTTPResponse? {
        if request.token?.permits(route) == true || hasFullAccess(request) {
            guard (request.headers["content-encoding"] ?? "identity").lowercased() != "identity" else { return nil }
            return .failure(
                415, Failure(.usage, "compressed bodies are not supported", hint: "send it without Content-Encoding"))
        }
        return request.token.map(Self.tooLimited)
            ?? .failure(
                401,
                Failure(
                    .usage, "the token is missing, unknown or expired", hint: "run `quloud token create` to get one"))
    }

    static func tooLimited(_ token: AccessToken) -> HTTPResponse {
        .failure(
            403,
            Failure(
                .usage, "this token may only \(token.right.verb) \(token.kind) \(token.subject)",
                hint: "run `quloud token create` to get another"))
    }
}

extension HTTPRequest {
    /// The client's key. It has a header of its own too, because a reverse proxy may need Authorization for itself.
    var bearer: String? {
        headers["quloud-key"]
            ?? headers["authorization"].flatMap { $0.hasPrefix("Bearer ") ? String($0.dropFirst(7)) : nil }
    }
}
