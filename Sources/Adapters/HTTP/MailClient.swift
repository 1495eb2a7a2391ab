import CCurl
import QuloudSystem
import Synchronization

/// A message on its way to an SMTP server.
package struct MailEnvelope: Sendable {
    /// `smtp://` or `smtps://`.
    package var server: String
    package var login: (user: String, password: String)?
    package var requiresTLS = true
    package var sender: String
    package var recipients: [String]
    /// With CRLF line ends.
    package var message: [UInt8]

    package init(server: String, sender: String, recipients: [String], message: [UInt8]) {
        (self.server, self.sender, self.recipients, self.message) = (server, sender, recipients, message)
    }
}

package struct MailError: Error, Sendable {
    package enum Cause: Sendable {
        case connection, noTLS, certificate, login, rejected
        /// The server offers no way to log in with a password.
        case noPasswordLogin
        /// The server has answered, and then stopped. It may have taken the message.
        case silence
        /// The server asks to try again later.
        case postponed
    }

    package let cause: Cause
    package let text: String
}

/// Sends mail by libcurl, on a thread of its own.
package final class MailClient: Sendable {
    private final class Upload: Sendable {
        let rest: Mutex<ArraySlice<UInt8>>
        let isCancelled = Atomic(false)
        private let deadline = ContinuousClock.now + .seconds(MailClient.connectSeconds + MailClient.answerSeconds)

        init(_ bytes: [UInt8]) { rest = Mutex(bytes[...]) }

        /// CURLOPT_TIMEOUT would not limit the wait for the answer to QUIT.
        var isOver: Bool { isCancelled.load(ordering: .relaxed) || ContinuousClock.now > deadline }
    }

    private let pool = BlockingPool(label: "quloud.mail", width: 1)

    /// CURLUSESSL_ALL, whose type differs between versions of libcurl.
    private static let alwaysTLS = 3
    /// Up to the login. Servers delay their greeting, on purpose or for a look-up that fails.
    private static let connectSeconds = 60
    /// As RFC 5321 advises for the end of a message: a client that gives up earlier sends it twice.
    private static let answerSeconds = 600
    /// Left alone, libcurl tries only the strongest mechanism on offer, even Kerberos, which takes no password. The
    /// second group fails where a server stores hashes, so it is for servers that offer none of the first.
    private static let mechanisms = (usual: "AUTH=PLAIN;AUTH=LOGIN", other: "AUTH=CRAM-MD5;AUTH=DIGEST-MD5;AUTH=NTLM")

    package init() {}

    package func send(_ mail: MailEnvelope) async throws(MailError) {
        do { try await send(mail, mechanisms: Self.mechanisms.usual) } catch {
            guard error.cause == .noPasswordLogin else { throw error }
            try await send(mail, mechanisms: Self.mechanisms.other)
        }
    }

    private func send(_ mail: MailEnvelope, mechanisms: String) async throws(MailError) {
        let upload = Upload(mail.message)
        let result = await withTaskCancellationHandler {
            await pool.run { Result { () throws(MailError) in try Self.perform(mail, mechanisms, upload) } }
        } onCancel: {
            upload.isCancelled.store(true, ordering: .relaxed)
        }
        try result.get()
    }

    private static func perform(_ mail: MailEnvelope, _ mechanisms: String, _ upload: Upload) throws(MailError) {
        guard WebClient.isReady, let handle = curl_easy_init() else {
            throw MailError(cause: .connection, text: "cannot initialize libcurl")
        }
        var recipients: UnsafeMutablePointer<curl_slist>?
        for address in mail.recipients { recipients = curl_slist_append(recipients, "<\(address)>") }
        let reason = UnsafeMutablePointer<CChar>.allocate(capacity: Int(CURL_ERROR_SIZE))
        reason.initialize(repeating: 0, count: Int(CURL_ERROR_SIZE))
        defer {
            withExtendedLifetime(upload) { curl_easy_cleanup(handle) }
            curl_slist_free_all(recipients)
            reason.deallocate()
        }
        connect(handle, for: mail)
        quloud_curl_text(handle, CURLOPT_LOGIN_OPTIONS, mechanisms)
        quloud_curl_pointer(handle, CURLOPT_ERRORBUFFER, reason)
        quloud_curl_text(handle, CURLOPT_MAIL_FROM, "<\(mail.sender)>")
        quloud_curl_pointer(handle, CURLOPT_MAIL_RCPT, recipients)
        feed(handle, from: upload)
        let code = curl_easy_perform(handle)
        guard code != CURLE_OK else { return }
        throw MailError(
            cause: cause(of: code, status: quloud_curl_status(handle)),
            text: reason.pointee != 0
                ? String(cString: reason) : curl_easy_strerror(code).map { String(cString: $0) } ?? "")
    }

    /// - Parameter status: of the server's last answer; 0 if there was none.
    private static func cause(of code: CURLcode, status: Int) -> MailError.Cause {
        switch (code, status) {
        case (CURLE_USE_SSL_FAILED, _), (CURLE_SSL_CONNECT_ERROR, _): .noTLS
        case (CURLE_PEER_FAILED_VERIFICATION, _): .certificate
        case (_, 400..<500): .postponed
        // The last answer is the list of mechanisms: none was tried.
        case (CURLE_LOGIN_DENIED, 250): .noPasswordLogin
        case (CURLE_LOGIN_DENIED, _), (CURLE_AUTH_ERROR, _): .login
        case (_, 500...): .rejected
        case (CURLE_OPERATION_TIMEDOUT, 1...), (CURLE_ABORTED_BY_CALLBACK, 1...): .silence
        default: .connection
        }
    }

    private static func connect(_ handle: UnsafeMutableRawPointer, for mail: MailEnvelope) {
        quloud_curl_text(handle, CURLOPT_URL, mail.server)
        quloud_curl_text(handle, CURLOPT_PROTOCOLS_STR, "smtp,smtps")
        quloud_curl_text(handle, CURLOPT_PROXY, "")
        quloud_curl_number(handle, CURLOPT_USE_SSL, mail.requiresTLS ? alwaysTLS : 0)
        if let file = Environment.authoritiesFile { quloud_curl_text(handle, CURLOPT_CAINFO, file) }
        quloud_curl_number(handle, CURLOPT_NOSIGNAL, 1)
        quloud_curl_pointer(handle, CURLOPT_SOCKOPTFUNCTION, TCPTuning.curlCallback)
        quloud_curl_number(handle, CURLOPT_CONNECTTIMEOUT, connectSeconds)
        quloud_curl_number(handle, CURLOPT_SERVER_RESPONSE_TIMEOUT, answerSeconds)
        // Otherwise QUIT is sent during the cleanup, where nothing can cancel the wait for its answer.
        quloud_curl_number(handle, CURLOPT_FORBID_REUSE, 1)
        guard let login = mail.login else { return }
        quloud_curl_text(handle, CURLOPT_USERNAME, login.user)
        quloud_curl_text(handle, CURLOPT_PASSWORD, login.password)
    }

    private static func feed(_ handle: UnsafeMutableRawPointer, from upload: Upload) {
        let context = Unmanaged.passUnretained(upload).toOpaque()
        quloud_curl_number(handle, CURLOPT_UPLOAD, 1)
        quloud_curl_pointer(handle, CURLOPT_READDATA, context)
        quloud_curl_on_upload(handle) { buffer, size, count, context in
            guard let buffer, let context else { return 0 }
            let part = Unmanaged<Upload>.fromOpaque(context).takeUnretainedValue().rest.withLock { rest in
                defer { rest = rest.dropFirst(size * count) }
                return rest.prefix(size * count)
            }
            UnsafeMutableRawBufferPointer(start: buffer, count: part.count).copyBytes(from: part)
            return part.count
        }
        quloud_curl_number(handle, CURLOPT_NOPROGRESS, 0)
        quloud_curl_pointer(handle, CURLOPT_XFERINFODATA, context)
        quloud_curl_on_progress(handle) { context, _, _, _, _ in
            context.map { Unmanaged<Upload>.fromOpaque($0).takeUnretainedValue().isOver } == false ? 0 : 1
        }
    }
}
