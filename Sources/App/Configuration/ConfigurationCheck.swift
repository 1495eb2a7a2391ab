import QuloudCore
import QuloudServices

/// Checks of single values. Each says what is wrong with a value, or nil; no message repeats what might be a secret.
package enum ConfigurationCheck {
    static func label(_ text: String) -> String? {
        guard text.count <= 64 else { return "is longer than 64 characters" }
        let isPlain = text.unicodeScalars.allSatisfy { !$0.properties.isDefaultIgnorableCodePoint && $0.value >= 0x20 }
        return isPlain ? nil : "contains control characters"
    }

    /// Of a backup set or a tag.
    static func setName(_ text: String) -> String? { SnapshotNotes.complaint(aboutName: text) }

    static func schedule(_ text: String) -> String? {
        text.isEmpty ? nil : complaint { () throws(InputProblem) in try Schedule(text) }
    }

    static func complaint(_ read: () throws(InputProblem) -> some Any) -> String? {
        do {
            _ = try read()
            return nil
        } catch {
            return error.complaint
        }
    }

    static func pieces(_ text: String) -> String? {
        guard !text.isEmpty, text.lowercased() != "none", PieceCounts(text) == nil else { return nil }
        return
            "is not valid; use a value such as \"4 of 8\", with at most \(PieceCounts.totalMax) pieces, of which 1 to "
            + "\(PieceCounts.spareMax) are spare"
    }

    static func dumpSource(_ text: String) -> String? {
        complaint { () throws(InputProblem) in _ = try DumpSource(text) }
    }

    static func smtpServer(_ text: String) -> String? {
        let parts = text.split(separator: "/", omittingEmptySubsequences: false)
        let isRight =
            parts.count == 3 && ["smtp:", "smtps:"].contains(parts[0]) && parts[1].isEmpty && !parts[2].contains("@")
            && HostAndPort(String(parts[2]), defaultPort: 587) != nil
        return text.isEmpty || isRight ? nil : "is not of the form smtp://HOST:587 or smtps://HOST:465"
    }

    /// Of a `[[notify]]`, which people type.
    static func hookName(_ text: String) -> String? { text.isEmpty ? nil : SnapshotNotes.complaint(aboutName: text) }

    static func tellable(_ text: String) -> String? {
        guard TellRule(on: [text], after: .zero, remind: .zero) == nil else { return nil }
        let nearest = Suggestion.nearest(to: text, among: TellRule.words)
        return "is not a severity, finding or event that can be reported"
            + (nearest.map { "; did you mean \"\($0)\"?" } ?? "")
    }

    static func mailAddress(_ text: String) -> String? {
        text.isEmpty ? nil : complaint { () throws(InputProblem) in try MailAddresses(text) }
    }

    static func webTarget(_ text: String) -> String? {
        text.isEmpty || text.hasPrefix("/") || isWebAddress(text)
            ? nil
            : "is neither a URL, such as \"https://hooks.example/quloud\", nor the absolute path of a file that "
                + "contains one"
    }

    package static func isWebAddress(_ text: String) -> Bool {
        let rest = ["https://", "http://"].first { text.hasPrefix($0) }.map { text.dropFirst($0.count) }
        return rest?.isEmpty == false && text.unicodeScalars.allSatisfy { $0.value > 0x20 && $0.value != 0x7F }
    }

    static func pattern(_ text: String) -> String? {
        if text.isEmpty { return "is not a pattern" }
        return text.contains("\0") ? "contains a NUL character" : nil
    }

    package static func hostName(_ text: String) -> String? {
        HostAndPort("\(text):1", allowingPortZero: false) == nil
            ? "is not a host name; use a value such as \"nas.example\"" : nil
    }

    static func listenAddress(_ text: String) -> String? {
        HostAndPort(text, allowingPortZero: true) == nil
            ? "is not an address and port; use a value such as \"127.0.0.1:0\"" : nil
    }

    static func linkListenAddress(_ text: String) -> String? {
        guard !text.isEmpty, listenAddress(text) != nil else { return nil }
        return "is not an address and port; use a value such as \"0.0.0.0:\(UInt16(text) ?? HostAndPort.linkPort)\""
    }

    static func linkPublicHost(_ text: String) -> String? {
        guard let host = HostAndPort(text, defaultPort: 0)?.host, let ip = IPAddress(literal: host),
            ip.bytes.allSatisfy({ $0 == 0 })
        else { return publicHost(text) }
        return "is not an address that members can dial; use your public name or address, such as \"home.example\""
    }

    static func publicHost(_ text: String) -> String? {
        text.isEmpty || HostAndPort(text, defaultPort: 0) != nil
            ? nil : "is not a host name or address; use a value such as \"home.example\" or \"home.example:14222\""
    }

    /// What is wrong with the address of a broker.
    static func brokerURL(_ text: String) -> String? {
        let scheme = ["nats://", "tls://"].first { text.hasPrefix($0) }
        guard let scheme else {
            return "is neither \"embedded\" nor a URL; use a value such as \"nats://nas.example:4222\""
        }
        guard HostAndPort(brokerURL: text) != nil else {
            return "is not a valid broker URL; use a value such as \"\(scheme)nas.example:4222\""
        }
        return nil
    }
}
