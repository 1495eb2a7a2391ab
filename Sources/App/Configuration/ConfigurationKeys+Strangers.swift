import QuloudCore

extension Configuration {
    package struct Strangers: Sendable, Equatable {
        package enum Door: String, Sendable, CaseIterable {
            case off, open, closed
        }

        package var door = Door.off
        package var limits = DoorPolicy()
        package var rate = ["8 Mbit/s"]
        package var rateEach = ["4 Mbit/s"]
        package var linkNumber = 0
        package var capacity = 0
        package var grant = 10 << 30
        package var blobDirectory = ""
        package var notice = Duration.seconds(14 * 86_400)
        package var store = false
        package var link = ""
        package var isPseudonymous = false

        package static let linkNumbers = 0...255
    }

    /// The node has joined with a link.
    package var isStranger: Bool { !strangers.link.isEmpty }
    package var hostsStrangers: Bool { runsSharedBroker && strangers.door != .off }

    /// The node is a member of a network or stores for others, neither of which a pseudonym may do.
    package var isRecognisable: Bool {
        let hasNetwork = runsSharedBroker || fabric.broker != .embedded
        return hasNetwork && !isStranger || strangers.capacity > 0
    }
}

extension ConfigurationKey {
    static let strangerKeys: [ConfigurationKey] = [
        .choice(
            "strangers", "door", \.strangers.door,
            """
            On the broker host: "open" lets anybody join with the link, "closed" keeps only the strangers who have \
            joined, and "off" locks all of them out.
            """),
        .number(
            "strangers", "max", \.strangers.limits.strangersMax, in: 0...256,
            "On the broker host: how many strangers may join, 0 to 256."),
        .number(
            "strangers", "joins_per_hour", \.strangers.limits.joinsPerHour, in: 1...256,
            "On the broker host: how many may join in an hour, 1 to 256."),
        .number(
            "strangers", "work_bits", \.strangers.limits.workBits, in: 8...ProofOfWork.bitsMax,
            "On the broker host: the difficulty of the proof of work for joining, 8 to 28. Each bit doubles it."),
        .rates(
            "strangers", "rate", \.strangers.rate,
            "On the broker host: the limit on all traffic with strangers, in each direction. Written like [limits] up."),
        .rates("strangers", "rate_each", \.strangers.rateEach, "On the broker host: the same for each stranger."),
        .number(
            "strangers", "link_number", \.strangers.linkNumber, in: Configuration.Strangers.linkNumbers,
            "On the broker host: another number gives another link, and voids the old one. 0 to 255."),
        .bytes(
            "strangers", "capacity", \.strangers.capacity, in: 0...1 << 60,
            "The space that all strangers together get on this node, in addition to [holder] capacity."),
        .bytes(
            "strangers", "grant", \.strangers.grant, in: 0...1 << 60,
            "The quota for each stranger. 0 means no limit other than capacity."),
        .path(
            "strangers", "blob_dir", \.strangers.blobDirectory,
            "The folder for strangers' data. If empty, \"strangers/blobs\" in data_dir."),
        .duration(
            "strangers", "notice", \.strangers.notice, in: .seconds(0)...(.seconds(365 * 86_400)),
            "How long strangers have to move their data once capacity is 0, before it is deleted: 0s to 365d."),
        .flag(
            "strangers", "store", \.strangers.store,
            "Whether a member stores replicas with strangers when there are too few other members."),
        .text("strangers", "link", \.strangers.link, "The link with which this node has joined. `quloud join` sets it.")
        {
            $0.isEmpty || OpenLink($0) != nil ? nil : "is not a link of the form quloud://HOST:PORT/KEY"
        },
        .flag(
            "strangers", "pseudonymous", \.strangers.isPseudonymous,
            "Refuses everything that could tie this owner to a name. `quloud join --pseudonymous` sets it."),
    ]
}

extension ConfigurationRules {
    static func strangers(_ configuration: Configuration) -> [(key: String, message: String)] {
        var complaints: [(key: String, message: String)] = []
        if configuration.isStranger, configuration.holder.enabled {
            let message =
                "a node that has joined with a link does not store for members; set [strangers] capacity instead"
            complaints.append(("holder.enabled", "[holder] enabled: \(message)"))
        }
        if configuration.strangers.isPseudonymous, configuration.isRecognisable {
            let message =
                "this node can neither store for others nor be a member of a network; use a second node for that"
            complaints.append(("strangers.pseudonymous", "[strangers] pseudonymous: \(message)"))
        }
        return complaints
    }
}
