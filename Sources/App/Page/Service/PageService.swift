import QuloudCore
import QuloudCrypto
import QuloudPresentation
import QuloudServices

/// HTTP in, operations out: what is asked at one listener of the page. It holds no rules of the domain.
package struct PageService: Sendable {
    /// What a listener lets through.
    package struct Door: Sendable {
        package var rule: RequestRule
        /// Shows nothing to strangers: it can be reached from other machines.
        package var isClosed: Bool

        package init(_ rule: RequestRule, isClosed: Bool = false) { (self.rule, self.isClosed) = (rule, isClosed) }
    }

    let node: any OperationRunner
    let access: Access
    let overlook: Overlook
    let time: any TimeSource
    private let version: String
    private let host: @Sendable () -> String
    /// nil in setup mode.
    let administration: (any Administration)?
    /// Only in setup mode.
    let firstRun: (any FirstRun)?
    /// Of programs that always may.
    let token: Bytes32?
    /// The limited tokens, as they are now. It may block.
    let tokens: @Sendable () throws -> [AccessToken]

    /// Where large request bodies wait.
    package var uploadFolder: String?

    /// - Parameter version: of the program.
    package init(
        _ node: any OperationRunner, access: Access, time: any TimeSource, version: String,
        host: @escaping @Sendable () -> String = { "" }, jobs: PageJobs? = nil,
        administration: (any Administration)? = nil, firstRun: (any FirstRun)? = nil, token: Bytes32? = nil,
        tokens: @escaping @Sendable () throws -> [AccessToken] = { [] }
    ) {
        (self.host, self.administration, self.firstRun) = (host, administration, firstRun)
        self.tokens = tokens
        (self.node, self.access, self.time, self.version, self.token) = (node, access, time, version, token)
        overlook = Overlook(node, jobs ?? PageJobs(node), time)
    }

    package func answer(_ request: HTTPRequest, at door: Door) async -> HTTPResponse {
        var response: HTTPResponse
        if let complaint = door.rule.complaint(about: request) {
            response = request.wantsHTML ? .html(PageFrame.refusal(complaint), status: 403) : .failure(403, complaint)
        } else {
            do {
                response = try await route(request, at: door)
            } catch let refusal as Refusal {
                response = refusal.response
            } catch {
                response = Self.refusal(Failure(explaining: error), of: request)
            }
        }
        if response.status == 401, request.hasProxyLogin {
            // A browser takes any 401 for a refusal of that login, forgets it, and asks for it again.
            response.status = 403
            response.headers["Quloud-Status"] = "401"
        }
        response.headers.merge(Self.protection) { own, _ in own }
        return response
    }

    /// Whoever opens the page while the node starts sees it as soon as it is there.
    private static func refusal(_ reason: Failure, of request: HTTPRequest) -> HTTPResponse {
        let response = HTTPResponse.failure(reason)
        guard request.place.isEmpty, request.wantsHTML else { return response }
        return .html(PageFrame.waiting(reason), status: response.status)
    }

    /// Nothing from elsewhere, nothing in frames, nothing kept, nothing told to others.
    private static let protection = [
        "Content-Security-Policy":
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; "
            + "form-action 'none'; frame-ancestors 'none'",
        "X-Content-Type-Options": "nosniff", "X-Frame-Options": "DENY", "Referrer-Policy": "no-referrer",
        "Cross-Origin-Resource-Policy": "same-origin", "Cross-Origin-Opener-Policy": "same-origin",
        "Cache-Control": "no-store",
    ]

    private func route(_ request: HTTPRequest, at door: Door) async throws -> HTTPResponse {
        if let name = request.undecodableParameter {
            throw Failure(
                .usage, "the parameter \"\(name.plain(sizeMax: 64))\" is not UTF-8",
                hint: "encode it as UTF-8; in a search, * stands for bytes of another encoding")
        }
        let place = request.place
        if let route = DataRoute(request) {
            if let refusal = refusal(of: request, to: route) { return refusal }
            return try await DataAPI(node: node, time: time, route: route, request: request).answer()
        }
        guard request.method != .put else { return Self.nothing }
        if request.method != .post, place.count == 1, let asset = PageAssets.named(place[0]) { return asset }
        if request.method != .post, place.first == "manual" {
            return await ManualFiles.installed.answer(Array(place.dropFirst()))
        }
        let call = Call(request: request, service: self)
        if request.method == .post, place == ["api", "v1", "session"] { return try await SignIn.open(call) }
        if request.method != .post, place == ["api", "v1", "access"] {
            return try await SignIn.state(call, isClosed: door.isClosed)
        }
        if firstRun != nil, place.isEmpty { return .html(PageFrame.closed) }
        // Whoever has the address got it within the last hour, from somebody who was let in.
        if request.method != .post, place.first == "download", place.count == 2 {
            return try await download(place[1], request)
        }
        let isLetIn = hasFullAccess(request)
        let notLetIn = request.token.map(Self.tooLimited) ?? Self.notLetIn
        if door.isClosed, !isLetIn {
            return place.isEmpty ? .html(PageFrame.closed, status: 401) : notLetIn
        }
        if request.method != .post, let open = try await forEverybody(place, isLetIn ? .letIn : .stranger) {
            return open
        }
        guard isLetIn else { return API.knows(place) || Self.parts.contains(place) ? notLetIn : Self.nothing }
        if request.method != .post, Self.parts.contains(place) { return .html(try await files(request)) }
        defer { if request.method == .post { overlook.forget() } }
        return try await API.answer(call) ?? Self.nothing
    }

    func hasFullAccess(_ request: HTTPRequest) -> Bool {
        access.isLetIn(request) || request.bearer.map { SHA256.hash(Array($0.utf8)) == token } ?? false
    }

    package static let notSetUp = Failure(
        .notFound, "this node is not set up yet", hint: "open the link that `quloud page` prints")

    /// HTML fragments that the web UI of the second release fetched. Routes are never removed.
    private static let parts = [["files"], ["search"]]

    private static let nothing = HTTPResponse.failure(
        404,
        Failure(.notFound, "not found", hint: "check the route, and that no name in it has a slash; the web UI is at /")
    )
    private static let notLetIn = HTTPResponse.failure(
        401, Failure(.usage, "you are not signed in", hint: "run `quloud page` to get a sign-in link")
    )

    private func forEverybody(_ place: [String], _ visitor: Visitor) async throws -> HTTPResponse? {
        switch place {
        case []: return .html(PageFrame.html(try await state(for: visitor)))
        case ["api", "v1", "overview"]: return .json(try await state(for: visitor))
        case ["changes"]: return changes
        case ["metrics"]:
            let text = try await overlook.report(for: visitor, .current).status.metrics(version: version)
            return HTTPResponse("text/plain; version=0.0.4; charset=utf-8", .bytes(Array(text.utf8)))
        case ["api", "v1", "status"]: return .json(try await overlook.report(for: visitor, .current).status)
        case ["api", "v1", "friends"]: return .json(try await overlook.friends(within: .seconds(60)))
        default: return nil
        }
    }

    private func state(for visitor: Visitor) async throws -> OverviewState {
        try await overlook.state(for: visitor, host: host(), version: version)
    }

    /// An event whenever the page would look different; what is different, a browser asks for.
    private var changes: HTTPResponse {
        HTTPResponse(
            "text/event-stream",
            .stream(size: nil) { stream in
                var last: String?
                while true {
                    let page = try? await state(for: .letIn).digest
                    // A comment now and then tells whether somebody is there still.
                    try await stream.write(Array((page == last ? ":\n\n" : "data: changed\n\n").utf8))
                    last = page
                    try await time.sleep(for: .seconds(2))
                }
            })
    }
}

extension HTTPRequest {
    /// The node has no Basic login, so this one is for a reverse proxy, which has passed it on.
    fileprivate var hasProxyLogin: Bool { headers["authorization"]?.hasPrefix("Basic ") ?? false }
    fileprivate var wantsHTML: Bool { headers["accept"]?.contains("text/html") ?? false }
}
