import QuloudCore
import QuloudCrypto
import QuloudSharing

/// How the model is run. The temperature is always 0.
package struct JobParameters: WireValue, Codable {
    package static let (answerRange, contextRange, passageRange) = (1...4096, 512...131_072, 1...32)
    package static let (secondsRange, memoryRange) = (1...3000, (256 << 20)...(1 << 40))

    package var answerTokens = 256
    package var contextTokens = 4096
    package var passages = 4
    /// The model's time limit.
    package var seconds = 300
    /// The model's address space.
    package var memoryBytes = 16 << 30

    package init() {}

    package func write(to writer: inout WireWriter) {
        for number in [answerTokens, contextTokens, passages, seconds, memoryBytes] {
            writer.put(UInt64(clamping: number))
        }
    }

    package init(from reader: inout WireReader) throws {
        (answerTokens, contextTokens) = (
            try reader.number(in: Self.answerRange), try reader.number(in: Self.contextRange)
        )
        (passages, seconds) = (try reader.number(in: Self.passageRange), try reader.number(in: Self.secondsRange))
        memoryBytes = try reader.number(in: Self.memoryRange)
    }
}

/// Which workers may have a vault's key, and what they run. It is part of the deed, which the owner signs.
package struct JobPolicy: WireValue {
    /// So many fit into one custody record.
    package static let workersMax = 8
    private static let version: UInt8 = 1

    package var model: Bytes32
    /// Workers find the model in the vault by it.
    package var modelSize: Int
    package var parameters: JobParameters
    /// None allows nothing.
    package var workers: [ApprovedWorker]

    func worker(_ node: NodeID) throws(JobError) -> ApprovedWorker {
        guard let worker = workers.first(where: { $0.node == node }) else {
            throw JobError(
                .workerNotApproved, "the vault's policy does not approve this worker", found: node.description)
        }
        return worker
    }

    package func write(to writer: inout WireWriter) {
        writer.put(Self.version)
        writer.put(model)
        writer.put(UInt64(clamping: modelSize))
        writer.put(value: parameters)
        writer.put(list: workers)
    }
}

extension JobPolicy {
    package init(model: Bytes32, of size: Int, _ parameters: JobParameters, _ workers: [ApprovedWorker]) {
        self.init(model: model, modelSize: size, parameters: parameters, workers: workers)
    }

    package init(from reader: inout WireReader) throws {
        try reader.version(Self.version)
        self.init(
            model: try reader.value(), modelSize: try reader.number(in: 1...(1 << 40)), parameters: try reader.value(),
            workers: try reader.list(countMax: Self.workersMax))
    }
}

extension JobError {
    /// What an error of parsing or of a signature means for a job.
    init(reading what: String, _ error: any Error) {
        let reason = MessageError(error)
        switch reason {
        case .newerVersion: self.init(.versionUnknown, "\(what) has a format that this version does not know")
        case .badSignature: self.init(.signatureInvalid, "\(what) has no valid signature")
        default: self.init(.evidenceMalformed, "\(what) is malformed")
        }
    }
}
