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
    package enum Cause: Sendable { case connection, noTLS, certificate, login, rejected }

    package let cause: Cause
    package let text: String
}

/// Sends mail by libcurl, on a thread of its own.
package final class MailClient: Sendable {
    private final class Upload: Sendable {
        let rest: Mutex<ArraySlice<UInt8>>
        let isCancelled = Atomic(false)

        init(_ bytes: [UInt8]) { rest = Mutex(bytes[...]) }
    }

    private let pool = BlockingPool(label: "quloud.mail", width: 1)

    /// CURLUSESSL_ALL, whose type differs between versions of libcurl.
    private static let alwaysTLS = 3

    package init() {}

    package func send(_ mail: MailEnvelope) async throws(MailError) {
        let upload = Upload(mail.message)
        let result = await withTaskCancellationHandler {
            await pool.run { Result { () throws(MailError) in try Self.perform(mail, upload) } }
        } onCancel: {
            upload.isCancelled.store(true, ordering: .relaxed)
        }
        try result.get()
    }

    private static func perform(_ mail: MailEnvelope, _ upload: Upload) throws(MailError) {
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
        quloud_curl_pointer(handle, CURLOPT_ERRORBUFFER, reason)
        quloud_curl_text(handle, CURLOPT_MAIL_FROM, "<\(mail.sender)>")
        quloud_curl_pointer(handle, CURLOPT_MAIL_RCPT, recipients)
        feed(handle, from: upload)
        let code = curl_easy_perform(handle)
        guard code != CURLE_OK else { return }
        let cause: MailError.Cause =
            switch code {
            case CURLE_LOGIN_DENIED: .login
            case CURLE_USE_SSL_FAILED, CURLE_SSL_CONNECT_ERROR: .noTLS
            case CURLE_PEER_FAILED_VERIFICATION: .certificate
            default: quloud_curl_status(handle) >= 400 ? .rejected : .connection
            }
        throw MailError(
            cause: cause,
            text: reason.pointee != 0
                ? String(cString: reason) : curl_easy_strerror(code).map { String(cString: $0) } ?? "")
    }

    private static func connect(_ handle: UnsafeMutableRawPointer, for mail: MailEnvelope) {
        quloud_curl_text(handle, CURLOPT_URL, mail.server)
        quloud_curl_text(handle, CURLOPT_PROTOCOLS_STR, "smtp,smtps")
        quloud_curl_text(handle, CURLOPT_PROXY, "")
        quloud_curl_number(handle, CURLOPT_USE_SSL, mail.requiresTLS ? alwaysTLS : 0)
        if let file = Environment.authoritiesFile { quloud_curl_text(handle, CURLOPT_CAINFO, file) }
        quloud_curl_number(handle, CURLOPT_NOSIGNAL, 1)
        quloud_curl_pointer(handle, CURLOPT_SOCKOPTFUNCTION, TCPTuning.curlCallback)
        quloud_curl_number(handle, CURLOPT_TIMEOUT, 20)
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
            context.map { Unmanaged<Upload>.fromOpaque($0).takeUnretainedValue().isCancelled.load(ordering: .relaxed) }
                == false ? 0 : 1
        }
    }
}
