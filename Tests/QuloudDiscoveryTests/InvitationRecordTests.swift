import CAvahi
import Testing

@testable import QuloudDiscovery

struct InvitationRecordTests {
    private static func isSeven(_ texts: String...) -> Bool {
        InvitationRecord(number: 7).isAnnounced(by: texts.map { Array($0.utf8) })
    }

    @Test func aRecordAnnouncesItsOwnNumberOnly() {
        let texts = InvitationRecord(number: 7).texts.map { Array($0.utf8) }
        #expect(InvitationRecord(number: 7).isAnnounced(by: texts))
        #expect(!InvitationRecord(number: 70).isAnnounced(by: texts))
    }

    @Test func whatStrangersWriteIsReadAsTheStandardSays() {
        #expect(Self.isSeven("other", "=", "", "Invite=7", "V=2", "invite=8"))
        #expect(!Self.isSeven())
        #expect(!Self.isSeven("invite=7"))
        #expect(!Self.isSeven("invite=7", "v=3"))
        #expect(!Self.isSeven("invite", "v=2", "invite=7"))
        #expect(!Self.isSeven("invite=07", "v=2"))
        #expect(!Self.isSeven("invite=7 ", "v=2"))
        #expect(!Self.isSeven("v=2", "invite=7" + String(repeating: "7", count: 300)))
        let many = [String](repeating: "a=b", count: TextRecord.textsMax) + ["v=2", "invite=7"]
        #expect(!InvitationRecord(number: 7).isAnnounced(by: many.map { Array($0.utf8) }))
    }

    @Test(arguments: [
        ("192.168.1.4", "192.168.1.4:4222"), ("fd00::4", "[fd00::4]:4222"), ("2001:db8::1", "[2001:db8::1]:4222"),
        ("0.0.0.0", nil), ("127.0.0.1", nil), ("224.0.0.251", nil), ("255.255.255.255", nil), ("::", nil), ("::1", nil),
        ("::ffff:127.0.0.1", nil), ("fe80::1", nil), ("ff02::fb", nil),
    ])
    func onlyAddressesThatLeadSomewhereAreTaken(_ text: String, _ expected: String?) throws {
        var address = AvahiAddress()
        try #require(avahi_address_parse(text, AvahiProtocol(AVAHI_PROTO_UNSPEC), &address) != nil)
        #expect(HostAddress.text(address, port: 4222, from: 2) == expected)
        #expect(HostAddress.text(address, port: 0, from: 2) == nil)
    }

    @Test func loopbackIsTakenFromThisMachine() throws {
        for (text, expected) in [("127.0.0.1", "127.0.0.1:1"), ("::1", "[::1]:1")] {
            var address = AvahiAddress()
            try #require(avahi_address_parse(text, AvahiProtocol(AVAHI_PROTO_UNSPEC), &address) != nil)
            #expect(HostAddress.text(address, port: 1, from: 1) == expected)
        }
    }
}
