import QuloudCore
import QuloudCrypto
import QuloudSharing

/// A text with the salt that hides it in a commitment.
package struct Opening: WireValue {
    /// What is committed to. One salt never opens another kind.
    enum Kind: String { case question, passages, answer }

    package static let textMax = 64 << 10

    var salt: Bytes32
    package var text: String

    package init(_ text: String, salt: Bytes32) { (self.text, self.salt) = (text, salt) }

    func commitment(_ kind: Kind) -> Bytes32 { SHA256.hash(parts: "quloud/v1/job-\(kind.rawValue)\n", salt, text) }

    package func write(to writer: inout WireWriter) {
        writer.put(salt)
        writer.put(value: text)
    }

    package init(from reader: inout WireReader) throws { (salt, text) = (try reader.value(), try reader.value()) }
}

/// A person asks one worker one question about a vault. The requester's card signs it.
package struct JobOrder: Signable {
    package static let domain = "quloud/v1/job-order"
    /// How long an order may wait for its key.
    static let validity: Duration = .seconds(3600)

    package var id: Bytes32
    /// The signing key of the owner's card.
    package var owner: Bytes32
    package var vault: String
    package var policy: Bytes32
    package var worker: NodeID
    package var requester: ContactCard
    /// The commitment to the question.
    package var question: Bytes32
    /// X25519: the answer is sealed to it.
    package var replyKey: Bytes32
    package var expires: Timestamp

    package func write(to writer: inout WireWriter) {
        writer.put(id)
        writer.put(owner)
        writer.put(short: vault.utf8)
        writer.put(policy)
        writer.put(worker)
        requester.write(to: &writer)
        writer.put(question)
        writer.put(replyKey)
        writer.put(expires)
    }

    /// What a question or an answer is sealed for.
    func info(_ kind: Opening.Kind) -> [UInt8] { Array("quloud/v1/job-sealed-\(kind.rawValue)".utf8) + digest.bytes }
}

extension JobOrder {
    package init(from reader: inout WireReader) throws {
        self.init(
            id: try reader.value(), owner: try reader.value(), vault: try reader.text(), policy: try reader.value(),
            worker: try reader.id(), requester: try ContactCard(from: &reader), question: try reader.value(),
            replyKey: try reader.value(), expires: try reader.timestamp())
    }
}

/// What a worker shows the trustees: one quote that binds the order, the job's key and their nonces.
package struct JobEvidence: WireValue {
    /// X25519, for this job only. Contributions and the question are sealed to it.
    package var jobKey: Bytes32
    var nonces: [Bytes32]
    var quote: Quote

    static func purpose(_ order: JobOrder, jobKey: Bytes32, nonces: [Bytes32]) -> Bytes32 {
        SHA256.hash(parts: "quloud/v1/job-evidence", order.digest, jobKey, nonces.flatMap(\.bytes))
    }

    func appraise(as worker: ApprovedWorker, for order: JobOrder) throws(JobError) {
        try quote.appraise(as: worker, for: Self.purpose(order, jobKey: jobKey, nonces: nonces))
    }

    package func write(to writer: inout WireWriter) {
        writer.put(jobKey)
        writer.put(list: nonces)
        writer.put(value: quote)
    }
}

extension JobEvidence {
    package init(from reader: inout WireReader) throws {
        self.init(
            jobKey: try reader.value(), nonces: try reader.list(countMax: ThresholdKey.totalMax),
            quote: try reader.value())
    }
}

/// A trustee's word that it gave its contribution for this order, on this evidence. Its node signs it.
package struct JobGrant: Signable {
    package static let domain = "quloud/v1/job-grant"

    package var trustee: NodeID
    var order: Bytes32
    package var evidence: Bytes32
    var jobKey: Bytes32
    package var at: Timestamp

    package func write(to writer: inout WireWriter) {
        writer.put(trustee)
        for digest in [order, evidence, jobKey] { writer.put(digest) }
        writer.put(at)
    }
}

extension JobGrant {
    package init(from reader: inout WireReader) throws {
        self.init(
            trustee: try reader.id(), order: try reader.value(), evidence: try reader.value(),
            jobKey: try reader.value(),
            at: try reader.timestamp())
    }
}

/// The evidence for an order, and the grants that it earned.
package struct JobPermit: WireValue {
    var evidence: JobEvidence
    var grants: [Signed<JobGrant>]

    package func write(to writer: inout WireWriter) {
        writer.put(value: evidence)
        writer.put(list: grants)
    }
}

extension JobPermit {
    package init(from reader: inout WireReader) throws {
        self.init(evidence: try reader.value(), grants: try reader.list(countMax: ThresholdKey.totalMax))
    }
}
