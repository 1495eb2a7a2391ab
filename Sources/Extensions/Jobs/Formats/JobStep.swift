import QuloudCore
import QuloudCrypto
import QuloudSharing

/// What a `job_request` asks. Each is safe to repeat.
package enum JobStep: WireValue {
    // Of a trustee.
    /// The deeds that let the sender run jobs. An empty name means any vault; `asks` starts the delay.
    case terms(vault: String, owner: Bytes32?, asks: Bool)
    case challenge
    case release(Signed<JobOrder>, JobEvidence)
    case report(order: Bytes32, JobEnd)
    /// The releases of the sender's vault that it does not have yet, after those with these digests.
    case collect(vault: String, received: [Bytes32])
    // Of a worker.
    case describe(nonce: Bytes32, PCRSelection)
    case activate(credential: [UInt8])
    case queue
    case order(Signed<JobOrder>, JobTerms)
    case input(order: Bytes32, sealed: [UInt8])
    case status(order: Bytes32)

    static let pageMax = 32

    var isForWorker: Bool { code >= 5 }

    private var code: UInt8 {
        switch self {
        case .terms: 0
        case .challenge: 1
        case .release: 2
        case .report: 3
        case .collect: 4
        case .describe: 5
        case .activate: 6
        case .queue: 7
        case .order: 8
        case .input: 9
        case .status: 10
        }
    }

    package func write(to writer: inout WireWriter) {
        writer.put(code)
        switch self {
        case .terms(let vault, let owner, let asks):
            writer.put(short: vault.utf8)
            writer.put(optional: owner)
            writer.put(asks)
        case .challenge, .queue: break
        case .release(let order, let evidence):
            writer.put(value: order)
            writer.put(value: evidence)
        case .report(let order, let end):
            writer.put(order)
            writer.put(value: end)
        case .collect(let vault, let received):
            writer.put(short: vault.utf8)
            writer.put(list: received)
        case .describe(let nonce, let selection):
            writer.put(nonce)
            writer.put(selection.mask)
        case .activate(let credential): writer.put(long: credential)
        case .order(let order, let terms):
            writer.put(value: order)
            writer.put(value: terms)
        case .input(let order, let sealed):
            writer.put(order)
            writer.put(long: sealed)
        case .status(let order): writer.put(order)
        }
    }

    package init(from reader: inout WireReader) throws {
        switch try reader.integer(UInt8.self) {
        case 0: self = .terms(vault: try reader.text(), owner: try reader.optional(), asks: try reader.flag())
        case 1: self = .challenge
        case 2: self = .release(try reader.value(), try reader.value())
        case 3: self = .report(order: try reader.value(), try reader.value())
        case 4: self = .collect(vault: try reader.text(), received: try reader.list(countMax: Self.pageMax))
        case 5: self = .describe(nonce: try reader.value(), PCRSelection(mask: try reader.integer()))
        case 6: self = .activate(credential: try reader.long(limit: 1024))
        case 7: self = .queue
        case 8: self = .order(try reader.value(), try reader.value())
        case 9: self = .input(order: try reader.value(), sealed: try reader.long(limit: Opening.textMax + 128))
        case 10: self = .status(order: try reader.value())
        case let code: throw WireError.newerVersion(code)
        }
    }
}

/// `job_request`: a step, signed with the sender's card.
package struct JobRequest: Signable {
    package static let domain = "quloud/v1/job_request"

    let context: RequestContext
    package let sender: ContactCard
    package let step: JobStep

    package init(_ step: JobStep, from sender: ContactCard, _ context: RequestContext) {
        (self.step, self.sender, self.context) = (step, sender, context)
    }

    package func write(to writer: inout WireWriter) {
        context.write(to: &writer)
        sender.write(to: &writer)
        writer.put(value: step)
    }

    package init(from reader: inout WireReader) throws {
        (context, sender, step) = (
            try RequestContext(from: &reader), try ContactCard(from: &reader), try reader.value()
        )
    }

    package func signed(by keys: ContactKeys) -> [UInt8] {
        WireWriter(.jobRequest).bytes + Signed(self, by: keys).encoded
    }

    package static func verified(_ bytes: [UInt8]) throws(MessageError) -> JobRequest {
        let signed: Signed<JobRequest>
        do {
            signed = try Signed(encoded: Array(bytes[try WireReader(bytes, expecting: .jobRequest).position...]))
        } catch {
            throw MessageError(error)
        }
        do { try signed.require(by: signed.value.sender.signingKey, "") } catch { throw .badSignature }
        return signed.value
    }
}
