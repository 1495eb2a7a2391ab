import QuloudCrypto
import QuloudFiles

/// Tells this machine from others, for nodes that share one.
enum MachineIdentity {
    /// Hashed, as machine-id(5) asks of anything that leaves the machine. A container may have only its host's boot id.
    static let current: Bytes32? = ["/etc/machine-id", "/proc/sys/kernel/random/boot_id"].lazy
        .compactMap { try? AtomicFile.read(Array($0.utf8), sizeMax: 256) }
        .first { !$0.isEmpty }
        .map { SHA256.hash(Array("quloud/v1/machine".utf8) + $0) }
}
