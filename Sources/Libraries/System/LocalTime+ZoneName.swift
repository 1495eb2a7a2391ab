import Glibc

extension LocalTime {
    /// This machine's time zone as the time zone database names it, such as "Europe/Berlin"; nil if it does not say.
    package static var zoneName: String? {
        if let variable = getenv("TZ") { return zoneName(in: String(cString: variable)) }
        guard let path = realpath("/etc/localtime", nil) else { return nil }
        defer { free(path) }
        return zoneName(in: String(cString: path))
    }

    /// - Parameter text: a value of `TZ`, or the path of a zone's file.
    package static func zoneName(in text: String) -> String? {
        let parts = text.drop { $0 == ":" }.split(separator: "/", omittingEmptySubsequences: false)
        let name = parts.lastIndex(of: "zoneinfo").map { parts[($0 + 1)...] } ?? parts[...]
        // Anything else is a rule such as "CET-1CEST,M3.5.0,M10.5.0/3", or a file of its own.
        guard name.count > 1, name.first?.isEmpty == false, !text.contains(",") else { return nil }
        return name.joined(separator: "/")
    }

    /// Minutes ahead of UTC at that moment.
    package static func offsetMinutes(at seconds: Int64) -> Int {
        var (moment, parts) = (time_t(seconds), tm())
        localtime_r(&moment, &parts)
        return parts.tm_gmtoff / 60
    }
}
