import FoundationEssentials
import QuloudCore
import QuloudServices

/// One route below `/api/v1`. Its `right` is checked in one place, before it runs.
struct Route: Sendable {
    enum Right: Int, Sendable, Comparable {
        /// A session or the permanent token.
        case key
        case session
        /// A session, and the password in the body.
        case password

        static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
    }
    typealias Answer = @Sendable (Call) async throws -> HTTPResponse

    let isAction: Bool
    /// `*` stands for any one part.
    let path: String
    let right: Right
    /// For a body that may be larger than others, from a caller with full access.
    var bodyMax: Int?
    let answer: Answer

    static func get(_ path: String, _ right: Right = .key, _ answer: @escaping Answer) -> Self {
        Self(isAction: false, path: path, right: right, answer: answer)
    }

    static func post(_ path: String, _ right: Right = .key, bodyMax: Int? = nil, _ answer: @escaping Answer) -> Self {
        Self(isAction: true, path: path, right: right, bodyMax: bodyMax, answer: answer)
    }

    func matches(_ place: [String], isAction: Bool) -> Bool {
        isAction == self.isAction && path.split(separator: "/").elementsEqual(place) { $0 == "*" || $0 == $1 }
    }
}

/// A request on its way through a route.
struct Call: Sendable {
    let request: HTTPRequest
    let service: PageService

    /// What the `*` of the route stands for.
    var subject: String { request.place[3] }
    var jobs: PageJobs { service.overlook.jobs }

    var administration: any Administration {
        get throws(Failure) {
            guard let administration = service.administration else { throw PageService.notSetUp }
            return administration
        }
    }

    func body<Value: Decodable>(_ type: Value.Type = Value.self) throws(Failure) -> Value { try request.json(type) }

    func parameter(_ name: String) throws(Failure) -> String {
        guard let text = request.text(name) else { throw Failure(.usage, "the parameter \"\(name)\" is missing") }
        return text
    }

    func perform<Wanted: Operation>(_ operation: Wanted) async throws -> Wanted.Report {
        try await service.node.perform(operation) { _ in }
    }

    /// The report as it is.
    func report(_ operation: some Operation) async throws -> HTTPResponse { .json(try await perform(operation)) }

    /// Has the node do it in the background.
    func begin<Wanted: Operation>(
        _ title: String, _ operation: Wanted,
        text: @escaping @Sendable (Wanted.Report) async throws -> (String, shortfall: Failure?)
    ) throws(Failure) -> HTTPResponse {
        .json(["job": try jobs.begin(title, operation, text: text)], status: 202)
    }

    /// The same for work that is no operation.
    func begin(_ title: String, _ work: @escaping PageJobs.Work) throws(Failure) -> HTTPResponse {
        .json(["job": try jobs.begin(title, work)], status: 202)
    }

    /// - Throws: `Refusal` unless the caller has the right.
    func require(_ right: Route.Right) async throws {
        struct Confirmation: Decodable { let password: String? }
        guard right < .session || service.access.isLetIn(request) else { throw Refusal.sessionNeeded }
        guard right == .password else { return }
        try await service.access.login.check(try body(Confirmation.self).password, for: .confirmation)
    }
}

extension HTTPRequest {
    /// Only JSON that says so: no form can send it.
    func json<Value: Decodable>(_ type: Value.Type) throws(Failure) -> Value {
        let isJSON = headers["content-type"]?.lowercased().hasPrefix("application/json") ?? false
        guard isJSON, let value = try? JSONDecoder().decode(type, from: Data(body)) else {
            throw Failure(
                .usage, "the request body must be JSON with the required fields",
                hint: "send it as application/json; see docs/reference/api.md for the fields")
        }
        return value
    }
}

extension HTTPResponse {
    static var empty: Self { .json([String: String]()) }
}

/// A path as it stands in a URL, because names may hold any byte.
struct EncodedPath: Decodable, Sendable {
    private let text: String

    init(from decoder: any Decoder) throws { text = try decoder.singleValueContainer().decode(String.self) }

    func raw() throws(Failure) -> RawText {
        guard let bytes = PercentText.bytes(text), bytes.first == UInt8(ascii: "/") else {
            throw Failure(.usage, "\"path\" must be an absolute, percent-encoded path")
        }
        return RawText(bytes: bytes)
    }
}

/// A number of seconds from a client, within ten years.
struct Seconds: Decodable, Sendable {
    let span: Duration

    init(from decoder: any Decoder) throws {
        let value = try decoder.singleValueContainer().decode(Double.self)
        guard (0...3660 * 86_400).contains(value) else { throw Failure(.usage, "out of range") }
        span = .seconds(value)
    }
}
