package enum BFVParameters: UInt8, WireCode, CaseIterable {
    case pin, table

    package var name: String { "\(self)" }
    package var slots: Int { self == .pin ? 4096 : 8192 }
    package var modulus: Int { self == .pin ? 65_537 : 8_589_852_673 }
}
