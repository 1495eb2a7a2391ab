import QuloudCore
import QuloudOwner

/// A delegate's record of one repair token, apart from the pages of its list.
struct HeldToken: Sendable, Equatable {
    let token: RepairToken
    var heardAt: Timestamp
    /// A `HeadPermit`, or empty.
    var head: [UInt8] = []
    /// `revoked` or `declined`.
    var end: RepairRefusal?
    /// Each section is a record of its own.
    var marks = PageMarks()
    /// The sections that have one. Release 0.3 kept all marks in this record.
    var savedSections: [UInt64] = []
    /// How long each holder on the list has been unresponsive; nil if it answered last time.
    var silences: [NodeID: Duration?] = [:]
    /// Regular passes so far, and when the last one ended.
    var passes = 0
    var auditedAt: Timestamp?
    /// `restored` covers all passes, and the rest the last one.
    var totals = DelegatePass.Totals()

    init(_ token: RepairToken, heardAt: Timestamp) { (self.token, self.heardAt) = (token, heardAt) }

    var entries: Int { marks.entries }

    var lost: Set<NodeID> {
        let silent = silences.compactMapValues { $0 }
        return Set(silent.filter { LossRule.isLost(Silence(lasting: $0.value), grace: token.terms.grace) }.keys)
    }

    /// - Parameter span: since the previous liveness check. It counts only for holders that missed that one too.
    mutating func note(responsive: Set<NodeID>, among asked: Set<NodeID>, after span: Duration) {
        for (node, silence) in silences where asked.contains(node) {
            let longer = silence.map { min($0 + min(span, LossRule.gapMax), token.terms.grace) } ?? .zero
            silences.updateValue(responsive.contains(node) ? nil : longer, forKey: node)
        }
    }

    func write(to writer: inout WireWriter) {
        writer.put(long: token.encoded)
        writer.put(heardAt)
        writer.put(long: head)
        writer.put(end?.rawValue ?? 0)
        writer.put(counted: [RepairPage.Mark]()) { $1.write(to: &$0) }
        writer.put(counted: silences.sorted { $0.key < $1.key }) { writer, entry in
            writer.put(entry.key)
            writer.put(entry.value?.wholeMilliseconds ?? -1)
        }
        writer.put(auditedAt?.milliseconds ?? -1)
        for count in [passes, totals.restored, totals.short, totals.unchecked] { writer.put(UInt32(clamping: count)) }
        writer.put(counted: savedSections) { $0.put($1) }
    }

    init(from reader: inout WireReader) throws {
        token = try RepairToken(verifying: reader.long(limit: RepairToken.sizeMax))
        heardAt = try reader.timestamp()
        head = try reader.long(limit: HeadPermit.sizeMax)
        end = RepairRefusal(rawValue: try reader.integer())
        marks = PageMarks(try reader.counted { try RepairPage.Mark(from: &$0) })
        for (node, span) in try reader.counted({ try ($0.id(NodeID.self), $0.integer(Int64.self)) }) {
            silences.updateValue(span < 0 ? nil : .milliseconds(span), forKey: node)
        }
        let audited = try reader.timestamp()
        auditedAt = audited.milliseconds < 0 ? nil : audited
        passes = Int(try reader.integer(UInt32.self))
        totals.restored = Int(try reader.integer(UInt32.self))
        totals.short = Int(try reader.integer(UInt32.self))
        totals.unchecked = Int(try reader.integer(UInt32.self))
        if reader.remaining > 0 { savedSections = try reader.counted { try $0.integer() } }
    }
}
