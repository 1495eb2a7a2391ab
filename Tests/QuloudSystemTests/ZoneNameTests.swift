import QuloudSystem
import Testing

@Suite struct ZoneNameTests {
    @Test(arguments: ["Europe/Berlin", ":Europe/Berlin", "/usr/share/zoneinfo/Europe/Berlin"])
    func aZoneIsNamed(text: String) { #expect(LocalTime.zoneName(in: text) == "Europe/Berlin") }

    /// Browsers read "EST" and "UTC+3" otherwise than the C library does.
    @Test(arguments: ["", "EST5", "UTC+3", "CET-1CEST,M3.5.0,M10.5.0/3", "/etc/localtime"])
    func aRuleOrACopiedFileHasNoName(text: String) { #expect(LocalTime.zoneName(in: text) == nil) }
}
