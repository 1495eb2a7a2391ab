import QuloudCore

/// Subjects and names of the protocol, version 2. Whatever a member publishes carries its token, and the broker's permissions allow it its
/// own only; that it is true, the signature proves (`MemberSignature`).
enum FabricSubjects {
    static let dataStream = "QULOUD_DATA"
    static let ticketStream = "QULOUD_TICKETS"
    static let receiptStream = "QULOUD_ACKS"

    /// Where guests ask to be let in.
    static let door = "\(root).join"

    /// Where a member asks whoever runs the broker about the fabric.
    static func host(from member: NodeID) -> String { "\(root).host.\(member.token).ask" }
    static let hostQuestions = "\(root).host.*.ask"

    private static let root = "quloud.v2"

    // MARK: Chunks, by owner

    static let allData = "\(root).data.>"
    static func data(_ chunk: ChunkID, in postbox: Postbox) -> String {
        "\(root).data.\(postbox.member.token).\(postbox.mailbox).\(chunk)"
    }
    static func data(in postbox: Postbox) -> String { "\(root).data.\(postbox.member.token).\(postbox.mailbox).*" }
    static func data(of member: NodeID) -> String { data(ofMember: member.token) }
    static func data(ofMember token: String) -> String { "\(root).data.\(token).*.*" }

    // MARK: Tickets, by queue and owner

    static let allTickets = "\(root).store.>"
    static func ticket(_ chunk: ChunkID, to address: TicketAddress, from member: NodeID) -> String {
        "\(queue(address)).\(member.token).\(chunk)"
    }
    static func tickets(to address: TicketAddress) -> String { "\(queue(address)).*.*" }
    /// To anybody.
    static func tickets(from member: NodeID) -> [String] {
        ["\(root).store.any.*.\(member.token).*", "\(root).store.node.*.\(member.token).*"]
    }

    static let laneTickets = "\(root).store.any.>"

    private static func queue(_ address: TicketAddress) -> String {
        switch address {
        case .lane(let slot): "\(root).store.any.\(slot)"
        case .node(let node): "\(root).store.node.\(node.token)"
        }
    }

    // MARK: Receipts, by owner and holder

    static let allReceipts = "\(root).ack.>"
    static func receipt(to postbox: Postbox, from holder: NodeID) -> String {
        "\(root).ack.\(postbox.member.token).\(postbox.mailbox).\(holder.token)"
    }
    static func receipts(in postbox: Postbox) -> String { "\(root).ack.\(postbox.member.token).\(postbox.mailbox).*" }
    static func receipts(for member: NodeID) -> String { "\(root).ack.\(member.token).*.*" }
    /// To anybody.
    static func receipts(from holder: NodeID) -> String { "\(root).ack.*.*.\(holder.token)" }

    // MARK: Questions, by node and asker

    static func question(_ kind: QuestionKind, to node: NodeID, from member: NodeID) -> String {
        "\(root).node.\(node.token).\(member.token).\(kind.rawValue)"
    }
    static func questions(to node: NodeID) -> String { "\(root).node.\(node.token).*.*" }
    static func questions(from member: NodeID, _ kind: QuestionKind? = nil) -> String {
        "\(root).node.*.\(member.token).\(kind?.rawValue ?? "*")"
    }
    static func broadcast(_ kind: QuestionKind, from member: NodeID) -> String {
        "\(root).all.\(member.token).\(kind.rawValue)"
    }
    static func broadcasts(_ kind: QuestionKind) -> String { "\(root).all.*.\(kind.rawValue)" }

    // MARK: Reading them

    /// What a data subject ends with; nil when it is none.
    static func place(of subject: String) -> (mailbox: MailboxID, chunk: ChunkID)? {
        let names = subject.split(separator: ".")
        guard names.count == 6, let mailbox = MailboxID(hex: String(names[4])),
            let chunk = ChunkID(hex: String(names[5]))
        else { return nil }
        return (mailbox, chunk)
    }

    /// The token of whoever published a chunk; nil when it is no such subject.
    static func owner(ofData subject: String) -> String? {
        let names = subject.split(separator: ".")
        return names.count == 6 && names[2] == "data" ? String(names[3]) : nil
    }

    /// The mailbox that receipts came to; nil when it is no such subject.
    static func mailbox(of subject: String) -> MailboxID? {
        let names = subject.split(separator: ".")
        return names.count == 6 ? MailboxID(hex: String(names[4])) : nil
    }

    /// What is asked on a subject; nil when the protocol has no such question.
    static func kind(of subject: String) -> QuestionKind? {
        subject.split(separator: ".").last.flatMap { QuestionKind(rawValue: String($0)) }
    }

    /// Who published a ticket or a question, as its subject says: the last name but one.
    static func token(of subject: String) -> Substring? {
        let names = subject.split(separator: ".")
        return names.count >= 5 ? names[names.count - 2] : nil
    }
}

/// Where an answer may be sent. The asker chooses the subject, so a careless node could be made to publish anywhere.
enum ReplyRule {
    static let sizeMax = 256

    /// Only a plain inbox: no wildcard, no space, no control character, nothing of the server's own.
    static func allows(_ subject: String) -> Bool {
        guard subject.utf8.count <= sizeMax, subject.hasPrefix("_INBOX."), !subject.contains("$") else { return false }
        let plain = subject.utf8.allSatisfy {
            $0 > 0x20 && $0 < 0x7F && $0 != UInt8(ascii: "*") && $0 != UInt8(ascii: ">")
        }
        return plain && subject.split(separator: ".", omittingEmptySubsequences: false).allSatisfy { !$0.isEmpty }
    }
}
