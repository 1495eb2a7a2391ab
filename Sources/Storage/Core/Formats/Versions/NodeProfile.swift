/// Something that a node does only with nodes that have it too. Without any, a node has the base features of protocol 2.
package enum Feature: String, Sendable, CaseIterable {
    /// As an owner, it understands `SpaceRefusal`.
    case storeRefusal = "store-refusal"
    /// As a holder, it answers `RepairRequest`.
    case repair
    /// As a holder, it says in `hello` what state its store is in.
    case storeState = "store-state"
    /// As a holder, it takes an `Instalment`, and lists its chunks in the order of its packs.
    case packs
    /// As the reader of a vault, it understands a manifest that records its exclusions.
    case exclusions
}

/// What a node says about its version. Every version, past and future, has to be able to read this.
package struct NodeProfile: Sendable, Equatable {
    package var version: String
    package var protocols: ClosedRange<UInt16>
    /// In order. Includes names that this version does not know.
    package var features: [String]
    /// `[node] region`, for people to read.
    package var region = ""
    /// Of a holder, at the time of its `hello`.
    package var store = StoreState()

    package init(version: String, protocols: ClosedRange<UInt16>, features: [String]) {
        (self.version, self.protocols, self.features) = (version, protocols, features)
    }

    package static let own = NodeProfile(
        version: ProgramVersion.text, protocols: ProgramVersion.protocols,
        features: Feature.allCases.map(\.rawValue).sorted())

    /// Of a node that works, but ignores the question.
    package static func base(announcing version: String) -> NodeProfile {
        NodeProfile(version: version, protocols: 2...2, features: [])
    }

    package func has(_ feature: Feature) -> Bool { features.contains(feature.rawValue) }
    package func worksWith(_ other: NodeProfile) -> Bool { protocols.overlaps(other.protocols) }
}

extension NodeProfile {
    private enum Field: UInt16 { case feature = 1, region = 2, store = 3 }
    private static let fieldsMax = 256

    /// The fixed part, then tagged fields.
    package func write(to writer: inout WireWriter) {
        writer.put(short: version.utf8)
        writer.put(protocols.lowerBound)
        writer.put(protocols.upperBound)
        var fields = features.map { (Field.feature, Array($0.utf8)) }
        if !region.isEmpty { fields.append((.region, Array(region.utf8))) }
        if store != StoreState() { fields.append((.store, store.encoded)) }
        writer.put(fields.count, as: UInt16.self)
        for (field, value) in fields {
            writer.put(field.rawValue)
            writer.put(long: value)
        }
    }

    /// Skips fields that it does not know.
    package init(from reader: inout WireReader) throws(WireError) {
        let version = try reader.text().asLabel
        let (oldest, newest): (UInt16, UInt16) = (try reader.integer(), try reader.integer())
        let count = Int(try reader.integer(UInt16.self))
        guard oldest <= newest, count <= Self.fieldsMax else { throw .outOfRange("profile of a node") }
        self.init(version: version, protocols: oldest...newest, features: [])
        for _ in 0..<count {
            let (tag, value) = (try reader.integer(UInt16.self), try reader.long(limit: Limits.headSizeMax))
            switch Field(rawValue: tag) {
            case .feature: features.append(String(decoding: value, as: UTF8.self).asLabel)
            case .region: region = String(decoding: value, as: UTF8.self).asLabel
            case .store: store = try StoreState(encoded: value)
            case nil: break
            }
        }
    }
}
