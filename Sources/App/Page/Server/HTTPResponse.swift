import QuloudCore
import QuloudPresentation

/// What comes back.
package struct HTTPResponse: Sendable {
    package enum Body: Sendable {
        case bytes([UInt8])
        /// As much as `write` hands on, for as long as it takes and somebody reads. An error ends it so that nobody takes it for whole.
        case stream(size: Int64?, write: @Sendable (ContentStream) async throws -> Void)
    }
    package var status: Int
    package var headers: [String: String]
    package var body: Body

    package init(_ type: String, _ body: Body, status: Int = 200, headers: [String: String] = [:]) {
        self.status = status
        self.headers = ["Content-Type": type].merging(headers) { $1 }
        self.body = body
    }

    package static func html(_ html: HTML, status: Int = 200) -> Self {
        Self("text/html; charset=utf-8", .bytes(Array(html.text.utf8)), status: status)
    }

    /// For programs: fields sorted by name.
    package static func json(_ value: some Encodable, status: Int = 200) -> Self {
        Self("application/json", .bytes(Array((JSONLine.text(value) + "\n").utf8)), status: status)
    }

    /// What went wrong, and what to do.
    package static func failure(_ status: Int, _ failure: Failure, code: String? = nil) -> Self {
        json(ErrorReport(error: .init(message: failure.message, hint: failure.hint ?? "", code: code)), status: status)
    }

    /// The status that fits what failed.
    package static func failure(_ failure: Failure) -> Self {
        let status =
            switch failure.kind {
            case .usage: 400
            case .notFound: 404
            case .locked: 409
            case .fabricUnreachable, .interrupted: 503
            default: 500
            }
        return Self.failure(status, failure)
    }
}

private struct ErrorReport: Encodable {
    struct Reason: Encodable {
        let message: String
        let hint: String
        let code: String?
    }
    let error: Reason
}
