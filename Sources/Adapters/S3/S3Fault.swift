/// Why one request failed.
enum S3Fault: Error, Sendable, Equatable {
    /// No complete response arrived.
    case transport(String)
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
        case .transport, .unconfirmed: true
        case .refused(let status, let code):
            [408, 429, 500, 502, 503, 504].contains(status) || Self.transientCodes.contains(code)
        case .tooLarge, .cancelled: false
        }
    }

    /// The cause, and what to do about it.
    var explanation: String {
        switch self {
        case .transport(let text): "\(text); check the network and [holder] s3_endpoint"
        case .refused(let status, let code):
            "HTTP \(status)\(code.map { " " + $0 } ?? ""); \(Self.remedy(status, code ?? ""))"
        case .unconfirmed: "the response is incomplete or not from an S3 service; check [holder] s3_endpoint"
        case .tooLarge: "the response is too large"
        case .cancelled: "the request was cancelled"
        }
    }

    private static func remedy(_ status: Int, _ code: String) -> String {
        switch (status, code) {
        case (_, "NoSuchBucket"): "check the name in [holder] store, or create the bucket"
        case (_, "InvalidAccessKeyId"), (_, "SignatureDoesNotMatch"), (_, "ExpiredToken"), (_, "InvalidToken"):
            "check the key in [holder] s3_credentials_file"
        case (_, "RequestTimeTooSkewed"): "set this machine's clock"
        case (_, "InvalidObjectState"): "the object is archived; move it to a storage class with instant access"
        case (_, "QuotaExceeded"), (507, _): "the bucket is full; raise its quota, or lower [holder] capacity"
        case (_, "AuthorizationHeaderMalformed"), (300..<400, _): "check [holder] s3_region and s3_endpoint"
        case (401, _), (403, _): "check the key in [holder] s3_credentials_file, its permissions and the bucket's quota"
        case (429, _), (500..., _): "the service is overloaded or down"
        default: "check [holder] s3_endpoint and the bucket's settings"
        }
    }
}
