import QuloudCore

/// No destination could take the data, each for a reason of its own.
struct UploadFailed: PeerError {
    /// The first decides the exit status.
    let causes: [any Error]

    func explain(naming name: (NodeID) -> String?) -> Failure {
        let failures = causes.map { ($0 as? any PeerError)?.explain(naming: name) ?? Failure(explaining: $0) }
        var seen: Set<String> = []
        let hints = failures.compactMap(\.hint).filter { seen.insert($0).inserted }
        return Failure(
            failures.first?.kind ?? .partly, failures.flatMap(\.messages), hint: hints.joined(separator: "; or "))
    }
}

extension OwnStores {
    /// Why each store that should get replicas takes none now.
    var obstacles: [Failure] {
        all.filter { $0.store.role != nil && $0.writable == nil }.map {
            Failure(.partly, $0.absence, hint: $0.status.cause?.hint)
        }
    }
}

extension OwnerContext {
    /// Like `Failure(explaining:)`, with the names of the members that the error is about.
    func explain(_ error: any Error) -> Failure {
        (error as? any PeerError)?.explain(naming: destinations.memberName.value) ?? Failure(explaining: error)
    }

    /// Why holders confirmed nothing. They are asked, since one whose store fails does not refuse.
    func causes(ofSilenceAt nodes: Set<NodeID>) async throws(CatalogError) -> [Failure] {
        try await StoreCheck(self).run(nodes)
        return nodes.sorted().map { node in
            let name = name(of: node)
            guard let fault = destinations[node].reportedStore.fault else {
                return Failure(.partly, "no answer from \(name)")
            }
            return Failure(
                .partly, "\(name): \(fault.text)", hint: "have `quloud status` run on \(name) and follow its hint")
        }
    }

    /// The peers that are there and have no space; nil if there are none.
    package func fullPeers() async throws(CatalogError) -> DestinationsFull? {
        let nodes = destinations.nodes { $0.kind.isPeer && $0.state == .full && $0.freeBytes != nil }
        return nodes.isEmpty ? nil : try await DestinationsFull(nodes, in: self)
    }
}
