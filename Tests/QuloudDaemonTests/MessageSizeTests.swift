import Foundation
import QuloudCore
import QuloudHTTP
import Testing

@testable import QuloudDaemon
@testable import QuloudNotifications
@testable import QuloudServices

/// Long messages stay within what their receivers take.
@Suite struct MessageSizeTests {
    private func message(_ text: String) -> HookMessage {
        HookMessage(id: "a", time: 0, event: "finding.began", severity: "loss", host: "nas", text: text, hint: "act")
    }

    @Test(arguments: [4078, 4079, 4080, 20_000], ["x", "€"])
    func ntfyGetsLessThan4096BytesAndTheAdvice(count: Int, character: String) throws {
        let text = String(repeating: character, count: count)
        let body = WebChannel(.ntfy, to: "", secretFile: "").request(for: message(text), to: "", secret: nil).body
        let sent = try #require(String(validating: body, as: UTF8.self))
        let whole = text + "\nWhat to do: act\n"
        let isRight = whole.utf8.count < 4096 ? sent == whole : sent.hasSuffix("(shortened)\nWhat to do: act\n")
        #expect(body.count < 4096 && isRight)
    }

    @Test(arguments: ["x", "ü", "\u{301}"]) func mailLinesStayBelow998BytesAndLoseNothing(character: String) throws {
        let text = "a" + String(repeating: character, count: 3000)
        let mail = MailChannel(address: "ada@example.org").mail(for: message(text))
        #expect(mail.utf8.split(separator: 0x0A).allSatisfy { $0.count < 998 })
        let parts = mail.components(separatedBy: "Content-Transfer-Encoding: base64\n\n")
        let body = try #require(Data(base64Encoded: parts[parts.count - 1], options: .ignoreUnknownCharacters))
        #expect(body == Data((text + "\r\nWhat to do: act\r\n").utf8))
    }
}
