import Glibc
import QuloudCore
import QuloudCrypto
import QuloudFiles

/// `friends`: the key of the fabric that the node joined, and what that told it last.
struct RosterFile: Sendable {
    struct Content: Sendable {
        let fabricKey: Bytes32
        /// As it was signed; empty before the first.
        let bytes: [UInt8]
        let roster: Roster?
    }

    private let path: [UInt8]
    private let escrowPath: [UInt8]

    init(_ directory: DataDirectory) {
        (path, escrowPath) = (Array(directory.roster.utf8), Array(directory.escrow.utf8))
    }

    /// The roster from before a takeover.
    init(formerIn directory: DataDirectory) {
        (path, escrowPath) = (Array(directory.formerRoster.utf8), Array(directory.escrow.utf8))
    }

    var isThere: Bool { access(String(decoding: path, as: UTF8.self), F_OK) == 0 }

    /// nil where the node joined nobody.
    func read() throws -> Content? {
        guard let bytes = try AtomicFile.read(path, sizeMax: Limits.messageSizeMax + Bytes32.count),
            let key = Bytes32(bytes.prefix(Bytes32.count))
        else { return nil }
        let told = Array(bytes.dropFirst(Bytes32.count))
        return Content(fabricKey: key, bytes: told, roster: try? Roster.verified(told, by: key))
    }

    /// The `FabricKeyEscrow` that the host left here, if any.
    func escrow() throws -> [UInt8]? { try AtomicFile.read(escrowPath, sizeMax: 4096) }

    func write(escrow: [UInt8]) throws {
        try AtomicFile.write(escrow, to: escrowPath, permissions: 0o600, replacing: true)
    }

    func write(_ roster: [UInt8] = [], of fabricKey: Bytes32) throws {
        try AtomicFile.write(fabricKey.bytes + roster, to: path, permissions: 0o600, replacing: true)
    }
}
