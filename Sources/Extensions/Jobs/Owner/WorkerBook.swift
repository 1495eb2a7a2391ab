import QuloudCore
import QuloudOwner
import QuloudSharing

/// What the custody log says of one worker.
package enum WorkerEntry: WireValue {
    case approved(ApprovedWorker)
    /// With the first of the vaults whose policies had it.
    case revoked(name: String, vaults: [String])

    static let vaultsMax = 48

    package func write(to writer: inout WireWriter) {
        switch self {
        case .approved(let worker):
            writer.put(true)
            writer.put(value: worker)
        case .revoked(let name, let vaults):
            writer.put(false)
            writer.put(short: name.utf8)
            writer.put(list: vaults)
        }
    }

    package init(from reader: inout WireReader) throws {
        self =
            try reader.flag()
            ? .approved(reader.value()) : .revoked(name: reader.text(), vaults: reader.list(countMax: Self.vaultsMax))
    }

    var name: String {
        switch self {
        case .approved(let worker): worker.name
        case .revoked(let name, _): name
        }
    }

    func fact(of node: NodeID) -> CustodyFact {
        .extended(name: ExtensionRecord.worker + node.description, content: encoded)
    }
}

/// An owner's workers and policies, as its custody log has them. So a recovery brings them back.
struct WorkerBook: Sendable {
    private(set) var workers: [NodeID: (entry: WorkerEntry, at: Timestamp)] = [:]
    /// By vault.
    private(set) var policies: [String: JobPolicy] = [:]

    init(_ context: OwnerContext) async throws {
        for (name, record) in try await context.catalog.extensionRecords(ExtensionRecord.worker) {
            if let node = NodeID(hex: name) { workers[node] = (try WorkerEntry(encoded: record.content), record.at) }
        }
        policies = try await context.catalog.extensionRecords(ExtensionRecord.jobPolicy).mapValues {
            try JobPolicy(encoded: $0.content)
        }
    }

    func approved(_ node: NodeID) -> ApprovedWorker? {
        if case .approved(let worker)? = workers[node]?.entry { worker } else { nil }
    }

    /// The vaults whose policies have the worker.
    func vaults(of node: NodeID) -> [String] {
        policies.filter { $0.value.workers.contains { $0.node == node } }.keys.sorted()
    }

    /// The workers of that name, or with an id that starts so. A machine that was replaced leaves one of the same name.
    func nodes(called name: String) -> [NodeID] {
        workers.filter {
            $0.value.entry.name == name || (name.count >= 8 && $0.key.description.hasPrefix(name.lowercased()))
        }.keys.sorted()
    }
}
