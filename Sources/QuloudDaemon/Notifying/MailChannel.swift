import FoundationEssentials
import QuloudCore
import QuloudPresentation
import QuloudServices

/// Hands each message to the mail system of this machine.
struct MailChannel: MessageChannel {
    let address: String
    /// As services and crontabs find it.
    private static let command = "PATH=\"$PATH:/usr/sbin:/usr/lib\"; exec sendmail -i -t"

    func deliver(_ message: HookMessage) async throws {
        let text = """
            To: \(address)
            Subject: \(Self.encoded("[quloud] " + message.title))
            Auto-Submitted: auto-generated
            MIME-Version: 1.0
            Content-Type: text/plain; charset=utf-8
            Content-Transfer-Encoding: 8bit

            \(message.body(.current))
            """
        do {
            try await CommandChannel.run(Self.command, reading: text)
        } catch let failure as Failure where failure.message.contains("status 127") {
            throw Failure(
                .failed, "this machine has no sendmail", hint: "install one, for example: apt-get install msmtp-mta")
        }
    }

    func beat(isWell: Bool, text: String) async throws {}

    /// A header holds ASCII alone: RFC 2047 says how the rest is written, in words of at most 75 characters.
    static func encoded(_ text: String) -> String {
        guard text.utf8.contains(where: { $0 >= 0x80 }) else { return text }
        var words: [[UInt8]] = [[]]
        for character in text {
            if words[words.count - 1].count + character.utf8.count > 42 { words.append([]) }
            words[words.count - 1] += character.utf8
        }
        return words.map { "=?utf-8?B?\(Data($0).base64EncodedString())?=" }.joined(separator: "\n ")
    }
}
