import QuloudCrypto

/// What a boot state says about a machine: pure. A register that nothing was measured into vouches for nothing.
package struct BootCoverage: Codable, Sendable, Equatable {
    /// The PCRs of the state that hold a measurement.
    package let measured: [Int]
    /// Those that still have their initial value.
    package let empty: [Int]
    /// The parts of the boot that could change unnoticed.
    package let omits: [String]

    private static let parts: [(name: String, registers: Set<Int>)] = [
        ("firmware", [0]), ("boot loader", [4]), ("Secure Boot state", [7]), ("initrd", [9, 11]),
        ("kernel command line", [8, 12]),
    ]

    init(_ registers: [Int: Bytes32]) {
        // 17 to 22 start with all bits set.
        let unused = registers.filter { Set($0.value.bytes) == [0] || Set($0.value.bytes) == [0xFF] }
        var covered = Set(registers.keys).subtracting(unused.keys)
        measured = covered.sorted()
        empty = unused.keys.sorted()
        // A unified kernel image has its command line in 11, and 12 stays empty unless that is overridden.
        if covered.contains(11), registers[12] != nil { covered.insert(12) }
        omits = Self.parts.filter { $0.registers.isDisjoint(with: covered) }.map(\.name)
    }

    package var warning: String? {
        if measured.isEmpty {
            return "all PCRs of the boot state are empty, so it says nothing about what the worker has booted"
        }
        return omits.isEmpty ? nil : "the boot state does not cover: \(omits.joined(separator: ", "))"
    }
}
