import CCrypto
import QuloudCore
import QuloudCrypto
import Synchronization

@testable import QuloudJobs

/// Signs quotes as a TPM does, and also bytes that no TPM would sign.
final class FakeTPM: Attester, @unchecked Sendable {
    private let key: OpaquePointer?
    private let registers = Mutex<[Int: Bytes32]>([:])
    let point: [UInt8]

    init() {
        var made: OpaquePointer?
        let context = EVP_PKEY_CTX_new_from_name(nil, "EC", nil)
        defer { EVP_PKEY_CTX_free(context) }
        EVP_PKEY_keygen_init(context)
        EVP_PKEY_CTX_set_group_name(context, "P-256")
        EVP_PKEY_generate(context, &made)
        var (encoded, count) = ([UInt8](repeating: 0, count: 65), 0)
        EVP_PKEY_get_octet_string_param(made, "pub", &encoded, 65, &count)
        (key, point) = (made, Array(encoded.dropFirst()))
    }

    deinit { EVP_PKEY_free(key) }

    var state: BootState {
        BootState(selection: .usual, values: SHA256.hash(values(.usual).flatMap(\.bytes)))
    }

    func extend(_ number: Int) {
        registers.withLock { $0[number] = SHA256.hash(($0[number] ?? Bytes32()).bytes) }
    }

    func quote(_ selection: PCRSelection, for purpose: Bytes32) -> Quote {
        var info = WireWriter()
        info.put(raw: [0xFF, 0x54, 0x43, 0x47, 0x80, 0x18, 0, 0, 0, 32] + purpose.bytes)
        info.put(raw: [UInt8](repeating: 0, count: 25) + [0, 0, 0, 1, 0, 0x0B, 3])
        info.put(raw: (0..<3).map { UInt8(truncatingIfNeeded: selection.mask >> (8 * UInt32($0))) })
        info.put(raw: [0, 32] + SHA256.hash(values(selection).flatMap(\.bytes)).bytes)
        return Quote(info: info.bytes, signature: sign(info.bytes), values: values(selection))
    }

    func sign(_ message: [UInt8]) -> [UInt8] {
        let context = EVP_PKEY_CTX_new(key, nil)
        defer { EVP_PKEY_CTX_free(context) }
        var (der, count) = ([UInt8](repeating: 0, count: 80), 80)
        EVP_PKEY_sign_init(context)
        EVP_PKEY_sign(context, &der, &count, SHA256.hash(message).bytes, 32)
        let first = der[4..<4 + Int(der[3])]
        return [first, der[first.endIndex + 2..<count]].flatMap { ([UInt8](repeating: 0, count: 32) + $0).suffix(32) }
    }

    func enrol() throws(JobError) -> TPMIdentity { try identity() }
    func identity() throws(JobError) -> TPMIdentity { throw JobError(.tpmUnavailable, "it has no endorsement key") }
    func activate(_ credential: [UInt8]) -> [UInt8] { [] }

    private func values(_ selection: PCRSelection) -> [Bytes32] {
        registers.withLock { all in selection.numbers.map { all[$0] ?? Bytes32() } }
    }
}
