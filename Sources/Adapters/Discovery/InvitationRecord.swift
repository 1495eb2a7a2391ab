/// What the announcement of an invitation says beside its port: the texts of a DNS-SD TXT record (RFC 6763).
package struct InvitationRecord: Sendable, Equatable {
    static let serviceType = "_quloud._tcp"
    /// Of how host and guest talk.
    static let version = "2"

    /// The number that an invitation's code begins with.
    package let number: Int

    package init(number: Int) { self.number = number }

    var texts: [String] { ["v=\(Self.version)", "invite=\(number)"] }

    /// Whether a record, which anybody on the network may have written, announces this invitation.
    package func isAnnounced(by texts: [[UInt8]]) -> Bool {
        TextRecord.value(of: "v", in: texts) == Array(Self.version.utf8)
            && TextRecord.value(of: "invite", in: texts) == Array(String(number).utf8)
    }
}
