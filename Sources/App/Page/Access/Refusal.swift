import QuloudCore
import QuloudPresentation

/// Why a caller may not do something. The `code` tells a client what to ask its user for.
enum Refusal: Error, Equatable {
    case noPassword, passwordNeeded, wrongPassword
    case tooManyAttempts(Duration)
    /// The permanent token keeps the rights that it was given with, and gains no others.
    case sessionNeeded

    var response: HTTPResponse {
        switch self {
        case .noPassword:
            Self.response(
                403, "no_password", "this needs the web UI's password, and none is set",
                "set one under Settings, after signing in with a link from `quloud page`")
        case .passwordNeeded:
            Self.response(403, "password_needed", "this needs the password", "send it in the field \"password\"")
        case .wrongPassword:
            Self.response(
                403, "wrong_password", "wrong password",
                "if you have forgotten it, `quloud page` prints a link with which you can set a new one")
        case .tooManyAttempts(let wait):
            Self.response(
                429, "too_many_attempts", "too many wrong passwords",
                "try again in \(HumanText.duration(.seconds(wait.components.seconds + 1)))",
                ["Retry-After": String(wait.components.seconds + 1)])
        case .sessionNeeded:
            Self.response(
                403, "session_needed", "the permanent token cannot do this", "sign in with POST /api/v1/session")
        }
    }

    private static func response(
        _ status: Int, _ code: String, _ message: String, _ hint: String, _ headers: [String: String] = [:]
    ) -> HTTPResponse {
        var response = HTTPResponse.failure(status, Failure(.usage, message, hint: hint), code: code)
        response.headers.merge(headers) { $1 }
        return response
    }
}
