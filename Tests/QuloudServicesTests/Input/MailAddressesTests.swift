import QuloudServices
import Testing

@Suite struct MailAddressesTests {
    @Test(arguments: [
        ("root", "", "root"), (" ada@example.org ", "", "ada@example.org"),
        ("mailto:ada@example.org", "", "ada@example.org"), ("Ada <ada@example.org>", "Ada", "ada@example.org"),
        ("\"Lovelace, Ada\" <ada@example.org>", "Lovelace, Ada", "ada@example.org"),
        ("“Ada L” <ada@example.org>", "Ada L", "ada@example.org"),
    ])
    func oneRecipientIsRead(text: String, name: String, address: String) throws {
        let recipients = try MailAddresses(text).recipients
        let (names, addresses) = (recipients.map(\.name), recipients.map(\.address))
        #expect(names == [name])
        #expect(addresses == [address])
    }

    @Test(arguments: [
        "ada@example.org,ben@example.org", "ada@example.org; ben@example.org;", "ada@example.org ben@example.org",
        "Ada <ada@example.org>, Ben <ben@example.org>", "Ada <ada@example.org> ben@example.org",
    ])
    func severalAreSeparatedInAnyWay(text: String) throws {
        let addresses = try MailAddresses(text).recipients.map(\.address)
        #expect(addresses == ["ada@example.org", "ben@example.org"])
    }

    @Test(arguments: [
        "", " , ", "Ada <>", "Ada ada@example.org", "Ada <ada@example.org", "-t", "root\nben@example.org",
    ])
    func otherTextIsRefused(text: String) { #expect(throws: InputProblem.self) { try MailAddresses(text) } }
}
