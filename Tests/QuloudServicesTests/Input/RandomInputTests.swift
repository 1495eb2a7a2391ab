import QuloudCore
import QuloudServices
import Testing

@Suite struct RandomInputTests {
    /// Parts of valid values, so that random text gets past the first check of each parser.
    private static let fragments = [
        "0", "1", "12", "24", "500", "2026", "9223372036854775807", "99999999999999999999", ".", ",", ":", "-", "–",
        "+",
        "/", "*", "@", "<", ">", "\"", " ", " ", "\r\n", "\0", "\u{308}", "٣", "½", "İ", "m", "M", "h", "y", "T", "Z",
        "b",
        "GiB", "bit/s", "ps", "pm", "every ", "daily ", "sat", "nov", " ago", "in ", "today ", "2026-11-01", "14:30",
    ]

    @Test(arguments: [1, 2, 3] as [UInt64])
    func noTextTraps(seed: UInt64) {
        let (typist, now) = (Typist(seed: seed), Timestamp(seconds: 1_790_000_000))
        for _ in 0..<2000 {
            let text = (0..<typist.int(in: 0..<7)).map { _ in typist.pick(Self.fragments) }.joined()
            if let bytes = try? ByteSize.read(text) { #expect(bytes >= 0, "\(text)") }
            if let duration = try? DurationText.read(text) { #expect(duration >= Duration.zero, "\(text)") }
            if let schedule = try? Schedule(text) { #expect(schedule.next(after: now) > now, "\(text)") }
            _ = try? RateRule([text])
            _ = try? WallTime.span(text, now: now)
            _ = try? MailAddresses(text)
            _ = WallTime.eventTime(Array(text.utf8))
            _ = ByteSize.doubt(about: text)
            _ = DurationText.ambiguity(of: text)
        }
    }
}
