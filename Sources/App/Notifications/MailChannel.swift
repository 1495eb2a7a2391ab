import FoundationEssentials
import QuloudCore
import QuloudPresentation
import QuloudServices

/// Hands each message to the mail system of this machine.
struct MailChannel: MessageChannel {
    let address: String
    /// As services and crontabs find it.
    private static let command = "PATH=\"$PATH:/usr/sbin:/usr/lib\"; exec sendmail -i -t"

    /// RFC 5322 limits a line to 998 bytes.
    private static let lineLimit = 998

    func deliver(_ message: HookMessage) async throws {
        do {
            try await CommandChannel.run(Self.command, reading: mail(for: message))
        } catch let failure as Failure where failure.message.contains("status 127") {
            throw Failure(
                .failed, "sendmail is not installed", hint: "install it, for example with `apt-get install msmtp-mta`")
        }
    }

    func beat(isWell: Bool, text: String) async throws {}

    /// - Parameter isSevenBit: for a server that may not take more.
    func mail(for message: HookMessage, isSevenBit: Bool = false) -> String {
        let body = message.body(.current)
        let fits =
            body.utf8.split(separator: UInt8(ascii: "\n")).allSatisfy { $0.count < Self.lineLimit }
            && !(isSevenBit && body.utf8.contains { $0 >= 0x80 })
        return """
            To: \(recipients)
            Subject: \(Self.encoded("[quloud] " + message.title))
            Auto-Submitted: auto-generated
            MIME-Version: 1.0
            Content-Type: text/plain; charset=utf-8
            Content-Transfer-Encoding: \(fits ? "8bit" : "base64")

            \(fits ? body : Self.base64Lines(body))
            """
    }

    private var recipients: String {
        guard let all = try? MailAddresses(address).recipients else { return address }
        return all.map { one in
            guard !one.name.isEmpty else { return one.address }
            let name = Self.encoded(one.name)
            return "\(name == one.name ? "\"\(name.replacing("\\", with: "\\\\"))\"" : name) <\(one.address)>"
        }.joined(separator: ",\n ")
    }

    /// Lines of 76 characters, over text with CRLF line ends (RFC 2045).
    private static func base64Lines(_ text: String) -> String {
        let bytes: [UInt8] = text.utf8.flatMap { $0 == 0x0A ? [0x0D, 0x0A] : [$0] }
        return stride(from: 0, to: bytes.count, by: 57)
            .map { Data(bytes[$0...].prefix(57)).base64EncodedString() + "\n" }.joined()
    }

    /// A header holds ASCII alone: RFC 2047 says how the rest is written, in words of at most 75 characters.
    /// Text that looks like such a word is encoded too, or its reader would decode it.
    static func encoded(_ text: String) -> String {
        guard text.utf8.contains(where: { $0 >= 0x80 }) || looksEncoded(text) else { return text }
        var words: [[UInt8]] = [[]]
        // By scalars: a single character can be of any length.
        for character in text.unicodeScalars.map({ String($0) }) {
            if words[words.count - 1].count + character.utf8.count > 42 { words.append([]) }
            words[words.count - 1] += character.utf8
        }
        return words.map { "=?utf-8?B?\(Data($0).base64EncodedString())?=" }.joined(separator: "\n ")
    }

    static func looksEncoded(_ text: String) -> Bool { Array(text.utf8).firstRange(of: Array("=?".utf8)) != nil }
}
