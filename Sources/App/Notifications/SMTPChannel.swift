import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudHTTP
import QuloudServices
import QuloudSystem
import Synchronization

/// Sends each message through a mail server.
struct SMTPChannel: MessageChannel {
    private let notify: Configuration.Notify
    private let client = MailClient()
    private let delivered = Deliveries()

    init(_ notify: Configuration.Notify) { self.notify = notify }

    func beat(isWell: Bool, text: String) async throws {}

    func deliver(_ message: HookMessage) async throws {
        let recipients = Self.addresses(in: notify.mail)
        let sender =
            (Self.addresses(in: notify.mailFrom) + Self.addresses(in: notify.smtpUser).filter { $0.contains("@") }
            + recipients).first ?? ""
        let id = systemRandomBytes(12).map { String($0, radix: 16) }.joined() + sender.drop { $0 != "@" }
        let head = "Date: \(Self.date())\nFrom: Quloud <\(sender)>\nMessage-ID: <\(id)>\n"
        let text = head + MailChannel(address: notify.mail).mail(for: message, isSevenBit: true)
        let isImplicit = notify.smtp.hasPrefix("smtps:")
        let server = HostAndPort(
            String(notify.smtp.split(separator: "/").last ?? ""), defaultPort: isImplicit ? 465 : 587)
        var mail = MailEnvelope(
            server: "\(isImplicit ? "smtps" : "smtp")://\(server?.bracketedHost ?? ""):\(server?.port ?? 0)",
            sender: sender,
            recipients: recipients, message: text.utf8.flatMap { $0 == 0x0A ? [0x0D, 0x0A] : [$0] })
        if !notify.smtpUser.isEmpty { mail.login = (notify.smtpUser, try password()) }
        mail.requiresTLS = mail.login != nil || notify.smtpTLS && server?.isLoopback != true
        // One by one, so that an address that no longer exists silences nobody else.
        var refusal: Failure?
        for recipient in recipients where !delivered.contains(message.id, for: recipient) {
            mail.recipients = [recipient]
            do throws(MailError) { try await client.send(mail) } catch {
                guard [.rejected, .postponed].contains(error.cause) else { throw Self.failure(error, for: recipient) }
                refusal = Self.failure(error, for: recipient)
                continue
            }
            delivered.add(message.id, for: recipient)
        }
        if let refusal { throw refusal }
    }

    private static func addresses(in text: String) -> [String] {
        ((try? MailAddresses(text).recipients) ?? []).map(\.address)
    }

    private func password() throws -> String {
        let text = TextFile.text(try BoundedFile.readSecret(notify.secretFile, sizeMax: 4096))
        return text.split(whereSeparator: \.isNewline).first.map(String.init) ?? ""
    }

    private static func date() -> String {
        var (now, parts) = (time(nil), tm())
        gmtime_r(&now, &parts)
        var buffer = [CChar](repeating: 0, count: 64)
        let count = strftime(&buffer, buffer.count, "%a, %d %b %Y %H:%M:%S +0000", &parts)
        return String(decoding: buffer.prefix(count).map(UInt8.init(bitPattern:)), as: UTF8.self)
    }

    private static func failure(_ error: MailError, for recipient: String) -> Failure {
        let ports = "use smtp://HOST:587 for STARTTLS, or smtps://HOST:465 for TLS from the start"
        let (what, hint) =
            switch error.cause {
            case .connection:
                ("cannot reach the mail server", "check its name and port; \(ports)")
            case .silence:
                ("the mail server stopped answering", "check its log; the message may have arrived all the same")
            case .noTLS:
                (
                    "the mail server offers no TLS on this port",
                    "\(ports); for a relay without a login on your own network, "
                        + "add the channel with `-o smtp_tls=false`"
                )
            case .noPasswordLogin:
                (
                    "the mail server offers no login with a password",
                    "allow AUTH PLAIN or LOGIN there, or use another server; Kerberos and OAuth are not supported"
                )
            case .postponed:
                (
                    "the mail server cannot take the message to \(recipient) now",
                    "try again in a few minutes; the node does that by itself, except for a test"
                )
            case .certificate:
                ("the mail server's certificate is not trusted", UntrustedCertificate.hint)
            case .login:
                (
                    "the mail server refused the login",
                    "check the user and the password; some providers need an app password"
                )
            case .rejected:
                (
                    "the mail server rejected the message to \(recipient)",
                    "check the sender, the recipients and the login"
                )
            }
        return Failure(.failed, "\(what): \(error.text.plain(sizeMax: 200))", hint: hint)
    }
}

/// Who has recently got which message, so that another attempt goes only to the others.
private final class Deliveries: Sendable {
    private let recent = Mutex<[[String]]>([])

    func contains(_ id: String, for recipient: String) -> Bool { recent.withLock { $0.contains([id, recipient]) } }

    func add(_ id: String, for recipient: String) { recent.withLock { $0 = $0.suffix(999) + [[id, recipient]] } }
}
