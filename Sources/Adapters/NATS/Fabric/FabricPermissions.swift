import QuloudCore

/// What a login may publish and subscribe to.
package struct FabricPermissions: Sendable, Equatable {
    package var publish: [String]
    package var subscribe: [String]

    package init(publish: [String] = [], subscribe: [String] = []) {
        (self.publish, self.subscribe) = (publish, subscribe)
    }

    /// In the server's configuration language. Nothing allowed is everything denied.
    package var text: String {
        func rule(_ subjects: [String]) -> String {
            subjects.isEmpty
                ? "{ deny: \">\" }" : "{ allow: [\(subjects.map { "\"\($0)\"" }.joined(separator: ", "))] }"
        }
        return "{ publish: \(rule(publish)), subscribe: \(rule(subscribe)) }"
    }

    /// And the streams, where nobody has yet.
    package var makingStreams: FabricPermissions {
        var more = self
        more.publish += [FabricSubjects.dataStream, FabricSubjects.ticketStream, FabricSubjects.receiptStream].map {
            "$JS.API.STREAM.CREATE.\($0)"
        }
        return more
    }

    /// Of whoever comes without a login.
    static func door(isOpen: Bool) -> FabricPermissions {
        isOpen
            ? FabricPermissions(publish: [FabricSubjects.door], subscribe: ["_INBOX.\(doorInbox).>"])
            : FabricPermissions()
    }

    static let doorInbox = "door"

    /// Where answers to this node come, and nobody else listens.
    package static func inbox(of node: NodeID) -> String { "quloud.\(node.token)" }

    /// In the strangers' account, where nothing but storage is asked for.
    static func stranger(_ node: NodeID, _ roles: Set<MemberRole>) -> FabricPermissions {
        var all = member(node, roles)
        guard let index = all.publish.firstIndex(of: FabricSubjects.questions(from: node)) else { return all }
        let kinds = QuestionKind.allCases.filter(\.isForStrangers)
        all.publish.replaceSubrange(index...index, with: kinds.map { FabricSubjects.questions(from: node, $0) })
        return all
    }

    /// Of a member. Streams are made, changed and purged by whoever runs the broker.
    package static func member(_ node: NodeID, _ roles: Set<MemberRole>) -> FabricPermissions {
        var all = FabricPermissions(
            publish: ["$JS.API.INFO", FabricSubjects.host(from: node)]
                + [FabricSubjects.dataStream, FabricSubjects.ticketStream, FabricSubjects.receiptStream].map {
                    "$JS.API.STREAM.INFO.\($0)"
                }, subscribe: ["_INBOX.\(inbox(of: node)).>"])
        for role in MemberRole.allCases where roles.contains(role) {
            let part = role.permissions(of: node)
            all.publish += part.publish.filter { !all.publish.contains($0) }
            all.subscribe += part.subscribe.filter { !all.subscribe.contains($0) }
        }
        return all
    }
}

extension MemberRole {
    fileprivate func permissions(of node: NodeID) -> FabricPermissions {
        switch self {
        case .own:
            let own = [FabricConsumers.freeing(node), FabricConsumers.receipts(node, wait: .zero)]
            var publish = [
                FabricSubjects.data(of: node), FabricSubjects.questions(from: node),
                "$JS.API.DIRECT.GET.\(FabricSubjects.dataStream).\(FabricSubjects.data(of: node))",
            ]
            publish += FabricSubjects.tickets(from: node)
            publish += broadcasts(from: node)
            for consumer in own {
                publish += consumer.subjects
                publish.append("$JS.API.CONSUMER.DELETE.\(consumer.stream).\(consumer.name)")
            }
            return FabricPermissions(publish: publish)
        case .hold:
            let queues = (0..<Limits.lanes).map { TicketAddress.lane($0) } + [.node(node)]
            var publish = [
                FabricSubjects.receipts(from: node), "_INBOX.quloud.>", FabricSubjects.questions(from: node, .presence),
                "$JS.API.DIRECT.GET.\(FabricSubjects.dataStream).\(FabricSubjects.allData)",
            ]
            publish += queues.flatMap { FabricConsumers.tickets($0, wait: .zero).subjects }
            let broadcasts = QuestionKind.allCases.filter(\.isBroadcast).map(FabricSubjects.broadcasts)
            return FabricPermissions(publish: publish, subscribe: [FabricSubjects.questions(to: node)] + broadcasts)
        case .audit:
            return FabricPermissions(
                publish: [
                    FabricSubjects.questions(from: node, .prove), FabricSubjects.questions(from: node, .retrieve),
                    FabricSubjects.broadcast(.announce, from: node), FabricSubjects.broadcast(.locate, from: node),
                ])
        case .witness:
            return FabricPermissions(
                publish: ["_INBOX.quloud.>"], subscribe: [FabricSubjects.questions(to: node)])
        }
    }

    private func broadcasts(from node: NodeID) -> [String] {
        QuestionKind.allCases.filter(\.isBroadcast).map { FabricSubjects.broadcast($0, from: node) }
    }
}

extension FabricConsumer {
    /// What using it takes. Its name and what it is for are in them: nobody can make it anew for something else.
    fileprivate var subjects: [String] {
        let place = "\(stream).\(name)"
        return [
            "$JS.API.CONSUMER.CREATE.\(place).\(config.filterSubject ?? ">")", "$JS.API.CONSUMER.INFO.\(place)",
            "$JS.API.CONSUMER.MSG.NEXT.\(place)", "$JS.ACK.\(place).>", "$JS.ACK.*.*.\(place).>",
        ]
    }
}
