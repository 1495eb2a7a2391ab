import QuloudHTTP
import Testing

@testable import QuloudDaemon
@testable import QuloudNotifications
@testable import QuloudServices

@Suite struct MailHeaderTests {
    @Test(arguments: [
        ("root", "root"),
        ("ada@example.org; ben@example.org", "ada@example.org,\n ben@example.org"),
        ("Ada <ada@example.org> ben@example.org", "\"Ada\" <ada@example.org>,\n ben@example.org"),
        ("\"Lovelace, Ada\" <ada@example.org>", "\"Lovelace, Ada\" <ada@example.org>"),
        ("Jürgen <j@example.org>, root", "=?utf-8?B?SsO8cmdlbg==?= <j@example.org>,\n root"),
    ])
    func everyRecipientIsInTheHeader(typed: String, header: String) {
        let message = HookMessage(
            id: "a", time: 0, event: "finding.began", severity: "loss", host: "nas", text: "lost", hint: "act")
        #expect(MailChannel(address: typed).mail(for: message).hasPrefix("To: \(header)\nSubject: "))
    }

    @Test func aNameLikeAnEncodedWordIsNotDecoded() {
        let message = HookMessage(
            id: "a", time: 0, event: "finding.began", severity: "loss", host: "nas", text: "/=?utf-8?Q?x?= is gone")
        let subject = "=?utf-8?B?W3F1bG91ZF0gbmFzOiAvPT91dGYtOD9RP3g/PSBpcyBnb25l?="
        #expect(MailChannel(address: "root").mail(for: message).contains("\nSubject: \(subject)\n"))
        let request = WebChannel(.ntfy, to: "", secretFile: "").request(for: message, to: "", secret: nil)
        #expect(request.headers.contains("Title: =?utf-8?B?bmFzOiAvPT91dGYtOD9RP3g/PSBpcyBnb25l?="))
    }
}
