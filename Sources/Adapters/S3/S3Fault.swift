import QuloudCore

/// Why one request failed.
enum S3Fault: Error, Sendable, Equatable {
    /// No complete response arrived.
    case transport(String)
    /// The service's certificate was rejected, for this reason. A captive portal causes that too, and passes.
    case untrusted(String)
    /// The service began to send an object, and ended the response early, as MinIO does at a damaged block.
    case cutShort
    /// A stage of connecting, or the transfer, made no progress in time.
    case timedOut(String)
    /// Only the code of an error is kept, because its message may repeat the access key.
    case refused(status: Int, code: String?)
    /// The status says success, but the response lacks what S3 sends with it.
    case unconfirmed
    case tooLarge
    case cancelled

    init(_ response: S3Response, hiding credentials: S3Credentials) {
        let code = S3Document(response.body)?["Error/Code"].first.flatMap { code in
            let isPlain = (1...48).contains(code.utf8.count) && code.utf8.allSatisfy(\.isUnreserved)
            return isPlain && !code.contains(credentials.keyID) ? code : nil
        }
        self = response.status == 200 && code == nil ? .unconfirmed : .refused(status: response.status, code: code)
    }

    private static let transientCodes: Set<String?> = [
        "InternalError", "SlowDown", "RequestTimeout", "OperationAborted", "IncompleteBody", "BadDigest",
        "XAmzContentSHA256Mismatch",
    ]

    var isTransient: Bool {
        switch self {
        case .transport, .untrusted, .cutShort, .timedOut, .unconfirmed: true
        case .refused(let status, let code):
            [408, 429, 500, 502, 503, 504].contains(status) || Self.transientCodes.contains(code)
                || Self.isThrottling(code)
        case .tooLarge, .cancelled: false
        }
    }

    /// The service is overloaded or silent, which often passes within a minute.
    var isBusy: Bool { cause == .unresponsive }

    /// The state of a bucket whose request has been given up with this fault.
    var cause: BlobStoreError.Cause? {
        switch self {
        case .timedOut: return .unresponsive
        case .transport, .untrusted, .unconfirmed: return .unreachable
        case .cutShort: return .unreadable
        case .tooLarge, .cancelled: return nil
        case .refused(let status, let code):
            let isOverloaded = [408, 429, 502, 503, 504].contains(status) || code == "SlowDown"
            if isOverloaded || Self.isThrottling(code) { return .unresponsive }
            return isTransient || isArchived || status >= 500 ? .unreadable : .refused
        }
    }

    /// Whether a write has met the bucket's quota or cap. Garage and Backblaze say so only in the message.
    static func isFull(_ response: S3Response) -> Bool {
        let code = response.errorCode ?? ""
        let message = S3Document(response.body)?["Error/Message"].first?.lowercased() ?? ""
        let hasFullCode = ["QuotaExceeded", "StorageFull"].contains { code.firstRange(of: $0) != nil }
        let hasFullMessage = ["quota is reached", "storage cap exceeded"].contains { message.firstRange(of: $0) != nil }
        return !isThrottling(code)
            && (response.status == 507 || hasFullCode || response.status == 403 && hasFullMessage)
    }

    /// Whether the service may work, and fail only for the object that was asked for.
    var mayBeOfObject: Bool { if case .refused(500...504, _) = self { true } else { self == .cutShort || isArchived } }

    var isArchived: Bool { if case .refused(_, "InvalidObjectState"?) = self { true } else { false } }

    var hint: String? { if case .untrusted = self { UntrustedCertificate.hint } else { nil } }

    /// No S3 service has answered.
    var mayBeOfProxy: Bool {
        switch self {
        case .transport, .untrusted, .timedOut, .unconfirmed, .refused(_, nil): true
        case .refused, .cutShort, .tooLarge, .cancelled: false
        }
    }

    /// Some services throttle with a status of 400, under codes of their own.
    private static func isThrottling(_ code: String?) -> Bool {
        ["Throttl", "RateLimit", "ConnectionLimit", "RequestLimit", "TooManyRequests", "TemporarilyUnavailable"]
            .contains { code?.firstRange(of: $0) != nil }
    }

    /// The service's own words, unless they could repeat a part of the key or of the signature.
    static func message(of response: S3Response, hiding credentials: S3Credentials) -> String? {
        guard let text = S3Document(response.body)?["Error/Message"].first?.plain(sizeMax: 200), !text.isEmpty else {
            return nil
        }
        let secrets = [credentials.keyID, credentials.secret, credentials.sessionToken].compactMap { $0?.prefix(6) }
        let hasToken = text.split(whereSeparator: \.isWhitespace).contains { $0.count > 30 }
        return hasToken || secrets.contains { text.firstRange(of: $0) != nil } ? nil : text
    }

    /// The cause, and what to do about it.
    func explanation(of method: String, in terms: S3Terms, quoting message: String?) -> String {
        switch self {
        case .transport(let text), .timedOut(let text): "\(text); check the network and \(terms.endpoint)"
        case .untrusted(let reason): UntrustedCertificate.explanation(reason)
        case .refused(let status, let code):
            "HTTP \(status)\(code.map { " " + $0 } ?? "")\(message.map { " (\"\($0)\")" } ?? ""); "
                + Self.remedy(method, status, code ?? "", terms)
        case .cutShort: "the download keeps breaking off; the object may be damaged, or the connection unstable"
        case .unconfirmed: "the response is incomplete or not from an S3 service; check \(terms.endpoint)"
        case .tooLarge: "the response is too large"
        case .cancelled: "the request was cancelled"
        }
    }

    private static func remedy(_ method: String, _ status: Int, _ code: String, _ terms: S3Terms) -> String {
        if isThrottling(code) { return "the service is throttling requests" }
        return switch (status, code) {
        case (_, "NoSuchBucket"): "check \(terms.bucket), or create the bucket"
        case (_, "InvalidAccessKeyId"), (_, "SignatureDoesNotMatch"), (_, "ExpiredToken"), (_, "InvalidToken"):
            "check \(terms.key)"
        case (_, "RequestTimeTooSkewed"): "set this machine's clock"
        case (_, "InvalidObjectState"): "the object is archived; move it to a storage class with instant access"
        case (_, "QuotaExceeded"), (507, _): "the bucket is full; raise its quota, or \(terms.whenFull)"
        case (_, "AuthorizationHeaderMalformed"), (300..<400, _):
            "check \(terms.region) and \(terms.endpoint.replacing("[holder] ", with: ""))"
        case (403, "AccessDenied") where method == "DELETE":
            "the node needs to delete outdated data, so allow \(terms.key) s3:DeleteObject\(terms.insteadOfDenial)"
        case (401, _), (403, _): "check \(terms.key), its permissions and the bucket's quota"
        case (501, _): "the service lacks this feature"
        case (429, _), (500..., _): "the service is overloaded or down"
        default: "check \(terms.endpoint) and the bucket's settings"
        }
    }
}
