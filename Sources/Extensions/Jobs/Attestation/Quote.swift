import QuloudCore
import QuloudCrypto
import QuloudSharing

/// Some of a TPM's platform configuration registers.
package struct PCRSelection: Sendable, Equatable, CustomStringConvertible {
    /// Firmware, option ROMs, boot loader, Secure Boot state, and the kernel with its initrd and command line, as GRUB
    /// (8, 9) and systemd's stub (11, 12) measure them.
    package static let usual = PCRSelection(mask: [0, 2, 4, 7, 8, 9, 11, 12].reduce(UInt32(0)) { $0 | 1 << $1 })

    let mask: UInt32

    init(mask: UInt32) { self.mask = mask }

    package init(_ numbers: [Int]) throws(JobError) {
        // Any program can reset 16 and 23.
        guard !numbers.isEmpty, numbers.allSatisfy({ (0..<23).contains($0) && $0 != 16 }) else {
            throw JobError(
                .pcrSelectionTooSmall, "choose at least one PCR from 0 to 22, except 16, which any program can reset",
                found: numbers.map(String.init).joined(separator: ","))
        }
        mask = numbers.reduce(0) { $0 | 1 << UInt32($1) }
    }

    package var numbers: [Int] { (0..<32).filter { mask >> UInt32($0) & 1 == 1 } }
    package var description: String { numbers.map(String.init).joined(separator: ",") }
}

/// The values that some registers must have.
package struct BootState: WireValue {
    package let selection: PCRSelection
    /// SHA-256 of the values, in order.
    package let values: Bytes32

    package func write(to writer: inout WireWriter) {
        writer.put(selection.mask)
        writer.put(values)
    }
}

extension BootState {
    package init(from reader: inout WireReader) throws {
        self.init(selection: PCRSelection(mask: try reader.integer()), values: try reader.bytes32())
    }
}

/// A TPM's signed statement of its registers, with the values that it is about.
package struct Quote: WireValue {
    /// A `TPMS_ATTEST`.
    var info: [UInt8]
    var signature: [UInt8]
    var values: [Bytes32]

    package init(info: [UInt8], signature: [UInt8], values: [Bytes32]) {
        (self.info, self.signature, self.values) = (info, signature, values)
    }

    package func write(to writer: inout WireWriter) {
        writer.put(long: info)
        writer.put(short: signature)
        writer.put(list: values)
    }

    package init(from reader: inout WireReader) throws {
        self.init(
            info: try reader.long(limit: 512), signature: try reader.short(), values: try reader.list(countMax: 32))
    }

    /// The registers, once it is sure that this key quoted them for this purpose.
    func registers(by key: [UInt8], for purpose: Bytes32) throws(JobError) -> [Int: Bytes32] {
        guard P256.verify(signature: signature, message: info, publicKey: key) else {
            throw JobError(.signatureInvalid, "the quote is not signed by the approved attestation key")
        }
        let parsed = try QuoteInfo(info)
        guard parsed.qualifyingData == purpose.bytes else {
            throw JobError(
                .nonceMismatch, "the quote was made for something else", expected: purpose.hex,
                found: Hex.encode(parsed.qualifyingData))
        }
        try JobError.require(
            Self.digest(of: values), is: parsed.pcrDigest, or: .pcrDigestMismatch,
            "the PCR values are not those of the quote")
        guard values.count == parsed.selection.numbers.count else {
            throw JobError(.evidenceMalformed, "the quote has another number of PCR values than it selects")
        }
        return Dictionary(uniqueKeysWithValues: zip(parsed.selection.numbers, values))
    }

    /// Requires that the worker's TPM quoted one of its approved states for this purpose.
    /// - Returns: what that state covers.
    @discardableResult
    package func appraise(as worker: ApprovedWorker, for purpose: Bytes32) throws(JobError) -> BootCoverage {
        let registers = try registers(by: worker.attestationKey, for: purpose)
        let seen = worker.states.compactMap { BootState($0.selection, of: registers) }
        guard !seen.isEmpty else {
            throw JobError(
                .pcrSelectionTooSmall, "the quote leaves out PCRs that the policy requires",
                expected: worker.states.last?.selection.description,
                found: registers.keys.sorted().map(String.init).joined(separator: ","))
        }
        guard seen.contains(where: worker.states.contains) else {
            throw JobError(
                .measurementNotAllowed, "worker \(worker.name) is not in a boot state that the owner approved",
                expected: worker.states.last?.values.hex, found: seen.last?.values.hex)
        }
        let compared = seen.filter(worker.states.contains).flatMap(\.selection.numbers)
        return BootCoverage(registers.filter { compared.contains($0.key) })
    }

    fileprivate static func digest(of values: [Bytes32]) -> Bytes32 { SHA256.hash(values.flatMap(\.bytes)) }
}

extension BootState {
    /// nil if a register is missing, or none is selected.
    init?(_ selection: PCRSelection, of registers: [Int: Bytes32]) {
        let values = selection.numbers.compactMap { registers[$0] }
        guard !values.isEmpty, values.count == selection.numbers.count else { return nil }
        self.init(selection: selection, values: Quote.digest(of: values))
    }
}
