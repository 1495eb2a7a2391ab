import QuloudCore
import QuloudCrypto

/// A place that has an owner's backups, and so may have a newer catalog head than the one that a recovery found first.
package struct RecoverySource: Sendable, Equatable {
    package enum Kind: String, Codable, Sendable, CaseIterable {
        case disk, bucket, member
        /// Holders that are not known one by one, such as strangers. The answer of any peer will do.
        case network
        case remote

        package var isStore: Bool { self == .disk || self == .bucket || self == .remote }

        init(_ store: StoreKind) {
            switch store {
            case .disk: self = .disk
            case .bucket: self = .bucket
            case .remote: self = .remote
            }
        }
    }

    package let id: NodeID
    package let kind: Kind
    package let name: String
    /// Where a store was; nil for the others. It has no credentials.
    package let site: StoreSite?

    package static let network = RecoverySource(id: NodeID(Bytes32()), kind: .network, name: "network", site: nil)

    private init(id: NodeID, kind: Kind, name: String, site: StoreSite?) {
        (self.id, self.kind, self.name, self.site) = (id, kind, name, site)
    }

    package init(member id: NodeID, name: String) { self.init(id: id, kind: .member, name: name, site: nil) }

    package init(_ store: OwnStore) {
        var site = StoreSite(store.site.place)
        (site.endpoint, site.region) = (store.site.endpoint, store.site.region)
        self.init(id: store.id, kind: Kind(site.kind), name: store.name, site: site)
    }

    /// "disk usb"
    package var title: String { kind == .network ? "the network" : "\(kind.rawValue) \(name)" }

    /// By its name or the start of its id. The network's name stands for all of its members.
    package func isCalled(_ text: String) -> Bool {
        if text == Self.network.name, !kind.isStore { return true }
        return text == name || kind != .network && text.count >= 4 && id.description.hasPrefix(text)
    }

    init(from reader: inout WireReader) throws(WireError) {
        id = try reader.id(NodeID.self)
        guard let kind = Kind(rawValue: try reader.longText()) else { throw .outOfRange("kind of a source") }
        self.kind = kind
        name = try reader.longText()
        guard kind.isStore else {
            site = nil
            return
        }
        var site = StoreSite(try reader.longText())
        site.endpoint = try reader.longText()
        site.region = try reader.longText()
        self.site = site
    }

    func write(to writer: inout WireWriter) {
        writer.put(id)
        let place = site.map { [$0.place, $0.endpoint, $0.region] } ?? []
        for text in [kind.rawValue, name] + place { writer.put(long: text.utf8) }
    }
}

extension [RecoverySource] {
    /// As the content of the custody record `ExtensionRecord.sources`.
    package var encoded: [UInt8] {
        var writer = WireWriter()
        writer.put(all: self) { $0.write(to: &$1) }
        return writer.bytes
    }

    package init(encoded: [UInt8]) throws(WireError) {
        var reader = WireReader(encoded)
        self = try reader.all(RecoverySource.init)
        try reader.finish()
    }
}
