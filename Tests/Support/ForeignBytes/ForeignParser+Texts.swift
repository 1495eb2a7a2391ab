import QuloudConfiguration
import QuloudCore
import QuloudCrypto
import QuloudDaemon
import QuloudNATS
import QuloudOwner
import QuloudServices
import QuloudSystem

extension ForeignParser {
    /// What people write: configuration, words, keys, addresses, sizes.
    static let texts = [
        configuration, recoveryWords, keyPart, keyFile, lockedKeyFile, brokerAddress, listenAddress, byteSize, duration,
        rateRule, schedule, wallTime, mailAddresses, textFile, treePath, excludePattern, hex, deliverySubject,
        serverVersion,
    ]

    /// A parser of text that need not be UTF-8.
    private static func text(
        _ name: String, _ samples: [String], _ parse: @escaping @Sendable (String) throws -> Verdict
    ) -> ForeignParser {
        ForeignParser(name) {
            samples.map { Array($0.utf8) }
        } parse: {
            try parse(String(decoding: $0, as: UTF8.self))
        }
    }

    private static let configuration = ForeignParser("configuration") {
        [
            Array(ConfigurationTemplate.render().utf8),
            Array("[node]\nlabel = \"a\"\n[owner]\nquorum = 3\nexclude=['a']\n".utf8),
            Array("holder.quota = \"20 GiB\"\nholder.x = [[1, {a = 1.5}], 1979-05-27]\n".utf8),
        ]
    } parse: { bytes in
        let file = ConfigurationFile(name: "node.toml", directory: "/etc", bytes: bytes)
        let paths = ConfigurationPaths(home: "/home/a", workingDirectory: "/", isOfMachine: false)
        do throws(ConfigurationError) {
            _ = try Configuration.resolve(file: file, paths: paths)
            return .taken
        } catch {
            return error.problems.isEmpty ? .broken("refused without a reason") : .refused
        }
    }

    private static let recoveryWords = ForeignParser("recovery-words") {
        let words = try RecoveryWords.encode(SecretBytes(copying: [UInt8](0..<32)))
        let numbered = words.enumerated().map { "\($0 + 1). \($1)" }
        return [Array(words.joined(separator: " ").utf8), Array(numbered.joined(separator: "\n").utf8)]
    } parse: { bytes in
        let words = TypedWords.parse(String(decoding: bytes, as: UTF8.self))
        let secret = try RecoveryWords.decode(words)
        return .promise(try RecoveryWords.encode(secret) == words, "other words for the same secret")
    }

    private static let keyPart = ForeignParser("key-part") {
        let root = SecretBytes(copying: [UInt8](0..<32))
        return try KeyPart.split(root, needed: 2, total: 3).map { Array($0.words.joined(separator: " ").utf8) }
    } parse: { bytes in
        let words = TypedWords.parse(String(decoding: bytes, as: UTF8.self))
        return .promise(try KeyPart(words: words).words == words, "other words for the same part")
    }

    private static let keyFile = ForeignParser("key-file") {
        let hex = String(repeating: "0123456789abcdef", count: 4)
        return SecretFile.allCases.map { Array("\($0.rawValue)\n\(hex)\n".utf8) }
    } parse: { bytes in
        for kind in SecretFile.allCases {
            if let secret = try? kind.secret(of: bytes, path: "key") {
                return .promise(secret.count == 32, "a key of another length")
            }
        }
        return .refused
    }

    private static let lockedKeyFile = ForeignParser("locked-key-file") {
        let hex = String(repeating: "0123456789abcdef", count: 4)
        return [
            Array(
                "quloud locked owner key 1\n\(hex)\n2 67108864\n\(hex.prefix(32))\n\(hex)\(hex)\(hex.prefix(16))\n".utf8
            )
        ]
    } parse: { bytes in
        (try LockedOwnerKey(bytes, path: "key")) == nil ? .refused : .taken
    }

    private static let brokerAddress = text(
        "broker-address", ["nats://a.b:4222", "tls://user:word@[::1]:1/x", "localhost"]
    ) { text in
        let address = try BrokerAddress(text)
        return .promise(!address.host.isEmpty && address.port > 0, "an address that leads nowhere")
    }

    private static let listenAddress = text("listen-address", ["127.0.0.1:0", "[::1]:4222", "a.b:1"]) { text in
        guard let address = HostAndPort(text, allowingPortZero: true) else { return .refused }
        _ = address.isLoopback
        return .promise(!address.host.isEmpty, "no host")
    }

    private static let byteSize = text("byte-size", ["20 GiB", "1,5 TB", "4096", "7kB", "1,000.5 megabytes"]) { text in
        let bytes = try ByteSize.read(text)
        let again = try? ByteSize.read(ByteSize.text(bytes))
        return .promise(bytes >= 0 && again == bytes, "a size that does not read back")
    }

    private static let duration = text("duration", ["90s", "15m", "1.5h", "30 days", "2y5m7d"]) { text in
        _ = DurationText.ambiguity(of: text)
        let duration = try DurationText.read(text)
        let again = try? DurationText.read(DurationText.text(duration))
        return .promise(duration >= .zero && again == duration, "a duration that does not read back")
    }

    private static let typedAt = Timestamp(seconds: 1_790_000_000)

    private static let rateRule = text(
        "rate", ["20 Mbit/s", "2,5 MB per second", "08:00-18:00 2 Mbps", "10 pm - 6 am none"]
    ) { text in
        _ = RateRule.doubt(about: text)
        guard let rate = try RateRule([text]).rate(at: typedAt) else { return .taken }
        return .promise(rate.isFinite && rate > 0, "a rate at which nothing moves")
    }

    private static let schedule = text(
        "schedule", ["daily 02:30", "Mon to Fri at 6 pm", "every 6 hours", "@weekly", "*/15 8-17 1 jan sat-sun"]
    ) { text in
        let next = try Schedule(text).next(after: typedAt)
        return .promise(next > typedAt, "a schedule that does not move on")
    }

    private static let wallTime = text(
        "time", ["2026-11-01 14:30 +01:00", "2026-11-01T14:30:05.5", "1 Nov 2026", "yesterday 2pm", "2 days ago"]
    ) { text in
        _ = WallTime.eventTime(Array(text.utf8))
        let span = try WallTime.span(text, now: typedAt)
        return .promise(span.upperBound.since(span.lowerBound) <= .seconds(2 * 86_400), "a time that lasts for days")
    }

    private static let mailAddresses = text(
        "mail-addresses", ["Ada <ada@example.org>", "root; \"Ben, NAS\" <b@example.org>, mailto:c@example.org"]
    ) { text in
        let recipients = try MailAddresses(text).recipients
        let arePlain = recipients.allSatisfy { recipient in
            !recipient.address.isEmpty && (recipient.name + recipient.address).utf8.allSatisfy { $0 >= 0x20 }
        }
        return .promise(!recipients.isEmpty && arePlain, "a recipient that does not fit in a mail header")
    }

    private static let textFile = ForeignParser("text-file") {
        [
            Array("\u{FEFF}a\r\n\r\nü\r\n".utf8), Array("a\rb".utf8), [0xff, 0xfe, 0x61, 0, 0x0d, 0, 0x0a, 0],
            [0xfe, 0xff, 0xd8, 0x3d, 0xde, 0], [0x61, 0, 0x0a, 0],
        ]
    } parse: { bytes in
        _ = TextFile.secret(bytes)
        guard let lines = TextFile.lines(bytes), let paths = TextFile.lines(bytes, arePaths: true) else {
            return .refused
        }
        let areLines = (lines + paths).allSatisfy { !$0.isEmpty && !$0.contains(0) && !$0.contains(0x0a) }
        return .promise(areLines, "a line that is empty, or has a NUL or a line feed")
    }

    private static let treePath = ForeignParser("tree-path") {
        ["a/b", "", "a", "a/../b"].map { Array($0.utf8) }
    } parse: { bytes in
        guard let path = TreePath(bytes) else { return .refused }
        let rejoined = path.names.reduce(TreePath?.some(.base)) { $0?.appending(Array($1)) }
        return .promise(rejoined == path && path.parent.contains(path), "its names make another path")
    }

    /// Pattern, NUL, path.
    private static let excludePattern = ForeignParser("exclude-pattern") {
        ["*.tmp\0/a/b.tmp", "/a/**/*b?c\0/a/x/y/zbbc", "!/b/[!a-c[:digit:]]\\*/\0/a/b/z*"].map { Array($0.utf8) }
    } parse: { bytes in
        guard let split = bytes.firstIndex(of: 0) else { return .refused }
        let path = SystemPath.normalised(Array(bytes[(split + 1)...]))
        let pattern = ExcludePattern(Array(bytes[..<split]))
        let rules = ExcludeRules([pattern, pattern.leading(to: Array("/elsewhere".utf8))])
        return rules.verdict(on: path, in: Array("/a".utf8), isDirectory: false).verdict == .leaveOut
            ? .taken : .refused
    }

    private static let hex = text("hex", [String(repeating: "0aF9", count: 16), "0A"]) { text in
        _ = Bytes32(hex: text)
        guard let bytes = Hex.decode(text) else { return .refused }
        return .promise(Hex.encode(bytes) == text.lowercased(), "other digits")
    }

    private static let deliverySubject = text(
        "delivery-subject",
        ["$JS.ACK.S.C.1.2.3.4.5", "$JS.ACK.d.acc.S.C.1.2.3.4.5.x"]
    ) { text in
        JetStreamDelivery(NATSMessage(subject: "a", reply: text)) == nil ? .refused : .taken
    }

    private static let serverVersion = text("server-version", ["nats-server: v2.9.10", "2.15.1-RC.2"]) { text in
        ServerVersion(in: text) == nil ? .refused : .taken
    }
}
