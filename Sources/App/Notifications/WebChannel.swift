import QuloudConfiguration
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudHTTP
import QuloudPresentation
import QuloudServices

/// Posts messages to a web server, as it wants them.
struct WebChannel: MessageChannel {
    enum Kind: String, Sendable { case webhook, ntfy, gotify, ping }

    let kind: Kind
    /// An address, or the path of a file that holds one.
    let target: String
    /// Of a webhook what signs the messages, of others a token; empty for none.
    let secretFile: String
    private let client = WebClient()
    /// ntfy takes a longer body for an attachment, which most servers refuse.
    private static let ntfyBytesMax = 4095
    /// Statuses that concern the address, the login or the server's state, and so every message.
    private static let generalFailures: Set = [401, 403, 404, 405, 408, 429, 502, 503, 504]

    init(_ kind: Kind, to target: String, secretFile: String) {
        (self.kind, self.target, self.secretFile) = (kind, target, secretFile)
    }

    func deliver(_ message: HookMessage) async throws {
        guard kind != .ping else { return try await beat(isWell: true, text: message.text) }
        try await post(request(for: message, to: address(), secret: secret()))
    }

    /// To the address itself when all is well, else to its `/fail`. Where a server knows no such thing, nothing that looks well gets there,
    /// and that alone tells it.
    func beat(isWell: Bool, text: String) async throws {
        let address = try address()
        let end = address.firstIndex(where: "?#".contains) ?? address.endIndex
        let path = address[..<end]
        let failing = "\(path.hasSuffix("/") ? path.dropLast() : path)/fail\(address[end...])"
        try await post(
            WebRequest(to: isWell ? address : failing, headers: Self.headers("text/plain"), body: Array(text.utf8)))
    }

    /// - Parameter now: seconds, which the signature covers, so that nobody can send an old message again.
    func request(
        for message: HookMessage, to address: String, secret: String?, now: Int64 = SystemTime().now.milliseconds / 1000
    ) -> WebRequest {
        let json = Self.headers("application/json")
        let priority = message.isLoss ? 8 : message.isBad ? 6 : 3
        switch kind {
        case .webhook:
            let body = Array(JSONLine.text(message).utf8)
            let signature = secret.map { secret in
                let tag = HMACSHA256.authenticate(key: Array(secret.utf8), parts: Array("\(now).".utf8), body)
                return ["Quloud-Signature: t=\(now),v1=\(tag.hex)"]
            }
            return WebRequest(to: address, headers: json + (signature ?? []), body: body)
        case .gotify:
            let path = address.hasSuffix("/") ? String(address.dropLast()) : address
            let body: [String: EventValue] = [
                "title": .text(message.title), "message": .text(message.body(.current)), "priority": .integer(priority),
            ]
            return WebRequest(
                to: path + "/message", headers: json + (secret.map { ["X-Gotify-Key: \($0)"] } ?? []),
                body: Array(JSONLine.text(body).utf8))
        case .ntfy, .ping:
            let level = message.isLoss ? "urgent" : message.isBad ? "high" : "default"
            let headers =
                Self.headers("text/plain; charset=utf-8")
                + ["Title: \(Self.ntfyHeader(message.title))", "Priority: \(level)"]
                + (secret.map { ["Authorization: Bearer \($0)"] } ?? [])
            let body = message.body(.current, bytesMax: Self.ntfyBytesMax)
            return WebRequest(to: address, headers: headers, body: Array(body.utf8))
        }
    }

    /// ntfy reads UTF-8, and also decodes the encoded words of mail.
    private static func ntfyHeader(_ text: String) -> String {
        MailChannel.looksEncoded(text) ? MailChannel.encoded(text).replacing("\n", with: "") : text
    }

    private static func headers(_ type: String) -> [String] {
        ["Content-Type: \(type)", "User-Agent: quloud/\(ProgramVersion.text)"]
    }

    private func post(_ request: WebRequest) async throws {
        let answer: WebAnswer
        do { answer = try await client.post(request) } catch { throw Self.failure(error) }
        guard !(200..<300).contains(answer.status) else { return try Self.requireCounted(answer) }
        let said = answer.text.split(separator: "\n").first.map { ": \(SafeText.line(String($0.prefix(200))))" } ?? ""
        let failure = Failure(
            .failed, "the server rejected the message with status \(answer.status)\(said)",
            hint: (300..<400).contains(answer.status)
                ? "configure the URL that it redirects to" : "check the URL and secret_file")
        if answer.status < 400 || Self.generalFailures.contains(answer.status) { throw failure }
        throw MessageRefused(failure)
    }

    private static func failure(_ error: WebError) -> Failure {
        switch error.cause {
        case .connection:
            Failure(.failed, "cannot reach the server: \(error)", hint: "check the URL, and that the server is running")
        case .proxy:
            Failure(.failed, "cannot reach the proxy: \(error)", hint: "check https_proxy and http_proxy")
        case .certificate:
            Failure(
                .failed, "the server's certificate is not trusted: \(error)",
                hint: UntrustedCertificate.hint)
        case .silence:
            Failure(
                .failed, "the message was sent, but the server did not answer: \(error)",
                hint: "check the server's log; the message may have arrived all the same")
        }
    }

    /// healthchecks.io also answers a ping that it ignores with status 200, and gives the reason in the body.
    private static func requireCounted(_ answer: WebAnswer) throws(Failure) {
        if answer.text.hasPrefix("OK (not found)") {
            throw Failure(
                .failed, "the server ignored the ping: it has no check at this URL",
                hint: "copy the ping URL from the check's page again")
        }
        if answer.text.hasPrefix("OK (rate limited)") {
            throw Failure(
                .failed, "the server ignored the ping: the check is pinged too often",
                hint: "increase `every`, and use a separate check for each node")
        }
    }

    private func address() throws -> String {
        guard target.hasPrefix("/") else { return target }
        let address = try line(of: target)
        guard ConfigurationCheck.isWebAddress(address) else {
            throw Failure(
                .usage, "\(target) does not contain a URL",
                hint: "put the URL on its first line, starting with https://")
        }
        return address
    }

    private func secret() throws -> String? { secretFile.isEmpty ? nil : try line(of: secretFile) }

    private func line(of file: String) throws -> String {
        let text = TextFile.text(try BoundedFile.readSecret(file, sizeMax: 4096))
        let line = text.split(whereSeparator: \.isNewline).first.map(String.init) ?? ""
        guard !line.isEmpty else {
            throw Failure(.usage, "\(file) is empty", hint: "put the secret on its first line")
        }
        return line
    }
}
