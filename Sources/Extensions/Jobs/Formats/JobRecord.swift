import QuloudCore
import QuloudCrypto
import QuloudSharing

/// What a worker did. Its card signs it.
package struct JobRecord: Signable {
    package static let domain = "quloud/v1/job-record"

    var order: Signed<JobOrder>
    var permit: JobPermit
    /// The manifests of the snapshots that were searched.
    var snapshots: [Bytes32]
    var model: Bytes32
    var runtime: Bytes32
    var parameters: JobParameters
    var startedAt: Timestamp
    var finishedAt: Timestamp
    /// How long the sandbox ran the model.
    var modelMilliseconds: UInt32
    /// Files that could not be searched, besides the model.
    var skippedFiles: UInt32
    /// Commitments. The one to the question is in the order.
    var passages: Bytes32
    var answer: Bytes32
    /// `PassageNote`, sealed to the vault's owner.
    var ownerNote: [UInt8]

    package func write(to writer: inout WireWriter) {
        writer.put(value: order)
        writer.put(value: permit)
        writer.put(list: snapshots)
        for digest in [model, runtime] { writer.put(digest) }
        writer.put(value: parameters)
        for moment in [startedAt, finishedAt] { writer.put(moment) }
        for number in [modelMilliseconds, skippedFiles] { writer.put(number) }
        for digest in [passages, answer] { writer.put(digest) }
        writer.put(long: ownerNote)
    }

    /// nil for anybody but the vault's owner.
    func note(for keys: ContactKeys) -> PassageNote? {
        guard let opened = try? keys.open(ownerNote, info: { _ in order.value.info(.passages) }) else { return nil }
        return try? PassageNote(encoded: opened.withUnsafeBytes { Array($0) })
    }
}

extension JobRecord {
    package init(from reader: inout WireReader) throws {
        self.init(
            order: try reader.value(), permit: try reader.value(), snapshots: try reader.list(countMax: 1024),
            model: try reader.value(), runtime: try reader.value(), parameters: try reader.value(),
            startedAt: try reader.timestamp(), finishedAt: try reader.timestamp(),
            modelMilliseconds: try reader.integer(),
            skippedFiles: try reader.integer(), passages: try reader.value(), answer: try reader.value(),
            ownerNote: try reader.long(limit: 16 << 10))
    }
}

/// Which files the passages of a job came from, and the salt of their commitment.
struct PassageNote: WireValue {
    /// Of a longer path, the end is kept.
    static let pathMax = 400

    var salt: Bytes32
    var files: [String]

    /// Padded, so that its length tells the requester little about the paths.
    func write(to writer: inout WireWriter) {
        let start = writer.bytes.count
        writer.put(salt)
        writer.put(list: files)
        writer.put(long: [UInt8](repeating: 0, count: 1023 - (writer.bytes.count - start + 1023) % 1024))
    }
}

extension PassageNote {
    init(from reader: inout WireReader) throws {
        self.init(salt: try reader.value(), files: try reader.list(countMax: JobParameters.passageRange.upperBound))
        _ = try reader.long(limit: 1024)
    }
}

/// A signed record, with the second quote, which is over it.
package struct AttestedRecord: WireValue {
    var record: Signed<JobRecord>
    var quote: Quote

    static func purpose(_ record: Signed<JobRecord>) -> Bytes32 {
        SHA256.hash(parts: "quloud/v1/job-attested", record.digest)
    }

    package func write(to writer: inout WireWriter) {
        writer.put(value: record)
        writer.put(value: quote)
    }
}

extension AttestedRecord {
    package init(from reader: inout WireReader) throws {
        self.init(record: try reader.value(), quote: try reader.value())
    }
}

/// How a job ended, as its worker tells the trustees.
package enum JobEnd: WireValue {
    case done(AttestedRecord)
    case failed(JobError)

    package func write(to writer: inout WireWriter) {
        switch self {
        case .done(let record):
            writer.put(true)
            writer.put(value: record)
        case .failed(let error):
            writer.put(false)
            writer.put(value: error)
        }
    }

    package init(from reader: inout WireReader) throws {
        self = try reader.flag() ? .done(reader.value()) : .failed(reader.value())
    }
}

/// A trustee's record of one release, which it keeps until the vault's owner has it.
package struct JobRelease: WireValue {
    var order: Signed<JobOrder>
    var worker: ApprovedWorker
    var evidence: JobEvidence
    var grant: Signed<JobGrant>
    /// nil until the worker reports it.
    var end: JobEnd?

    package func write(to writer: inout WireWriter) {
        writer.put(value: order)
        writer.put(value: worker)
        writer.put(value: evidence)
        writer.put(value: grant)
        writer.put(optional: end)
    }
}

extension JobRelease {
    package init(from reader: inout WireReader) throws {
        self.init(
            order: try reader.value(), worker: try reader.value(), evidence: try reader.value(),
            grant: try reader.value(),
            end: try reader.optional())
    }
}
