import QuloudCore
import QuloudCrypto
import QuloudSharing

/// A deed that lets somebody run jobs, and what keeps that person from it now.
package struct TermsOffer: WireValue {
    var terms: JobTerms
    var refusal: JobError?

    package func write(to writer: inout WireWriter) {
        writer.put(value: terms)
        writer.put(optional: refusal)
    }
}

extension TermsOffer {
    package init(from reader: inout WireReader) throws {
        self.init(terms: try reader.value(), refusal: try reader.optional())
    }
}

/// What a `job_response` says.
package enum JobAnswer: WireValue {
    case refused(JobError)
    case accepted
    // Of a trustee.
    case terms([TermsOffer])
    case nonce(Bytes32)
    case contribution([UInt8], Signed<JobGrant>)
    case releases([JobRelease])
    // Of a worker.
    case description(WorkerDescription)
    case activated([UInt8])
    case queue(length: Int)
    // The states of a job. One that failed is `refused`.
    /// The worker has restarted since the order, or never got it.
    case unknown
    case queued
    /// It waits for the question.
    case granted(JobPermit)
    case running
    case done(AttestedRecord, sealedAnswer: [UInt8])

    package static let domain = "quloud/v1/job_response"
    static let offersMax = 16

    private var code: UInt8 {
        switch self {
        case .refused: 0
        case .accepted: 1
        case .terms: 2
        case .nonce: 3
        case .contribution: 4
        case .releases: 5
        case .description: 6
        case .activated: 7
        case .queue: 8
        case .unknown: 9
        case .queued: 10
        case .granted: 11
        case .running: 12
        case .done: 13
        }
    }

    package func write(to writer: inout WireWriter) {
        writer.put(code)
        switch self {
        case .accepted, .unknown, .queued, .running: break
        case .refused(let error): writer.put(value: error)
        case .terms(let offers): writer.put(list: offers)
        case .nonce(let nonce): writer.put(nonce)
        case .contribution(let sealed, let grant):
            writer.put(short: sealed)
            writer.put(value: grant)
        case .releases(let releases): writer.put(list: releases)
        case .description(let description): writer.put(value: description)
        case .activated(let secret): writer.put(short: secret)
        case .queue(let length): writer.put(UInt64(clamping: length))
        case .granted(let permit): writer.put(value: permit)
        case .done(let record, let answer):
            writer.put(value: record)
            writer.put(long: answer)
        }
    }

    package init(from reader: inout WireReader) throws {
        switch try reader.integer(UInt8.self) {
        case 0: self = .refused(try reader.value())
        case 1: self = .accepted
        case 2: self = .terms(try reader.list(countMax: Self.offersMax))
        case 3: self = .nonce(try reader.value())
        case 4: self = .contribution(try reader.short(), try reader.value())
        case 5: self = .releases(try reader.list(countMax: JobStep.pageMax))
        case 6: self = .description(try reader.value())
        case 7: self = .activated(try reader.short())
        case 8: self = .queue(length: try reader.number(in: 0...1_000_000))
        case 9: self = .unknown
        case 10: self = .queued
        case 11: self = .granted(try reader.value())
        case 12: self = .running
        case 13: self = .done(try reader.value(), sealedAnswer: try reader.long(limit: Opening.textMax + 128))
        case let code: throw WireError.newerVersion(code)
        }
    }

    package func signed(by keys: NodeKeys, at moment: Timestamp, request: Bytes32) -> [UInt8] {
        var writer = WireWriter(.jobResponse, capacity: 1024)
        writer.put(keys.id)
        writer.put(moment)
        writer.put(long: encoded)
        return SignedAnswer.signed(writer.bytes, domain: Self.domain, request: request, by: keys.identity)
    }

    package static func verified(_ bytes: [UInt8], from node: NodeID, request: Bytes32) throws(MessageError)
        -> JobAnswer
    {
        do {
            var reader = try WireReader(bytes, expecting: .jobResponse)
            guard try reader.id(NodeID.self) == node else { throw MessageError.misdirected }
            _ = try reader.timestamp()
            let body = try reader.long(limit: Limits.messageSizeMax)
            try SignedAnswer.finish(&reader, of: bytes, domain: domain, request: request, by: node)
            return try JobAnswer(encoded: body)
        } catch {
            throw MessageError(error)
        }
    }
}
