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
        (error as? any PeerError)?.explain(naming: peerName) ?? Failure(explaining: error)
    }

    /// Why holders confirmed nothing. They are asked, since one whose store fails does not refuse.
    func causes(ofSilenceAt nodes: Set<NodeID>) async throws(CatalogError) -> [Failure] {
        try await StoreCheck(self).run(nodes)
        return nodes.sorted().map { storeFault(at: $0) ?? Failure(.partly, "no answer from \(name(of: $0))") }
    }

    /// Why peers that are online take no data: they are full, cannot write, or have ignored an upload. Nil if there are none.
    package func obstaclesAtPeers(silent: Set<NodeID>) async throws(CatalogError) -> Failure? {
        let online = destinations.nodes { $0.kind.isInNetwork && $0.freeBytes != nil }
        try await StoreCheck(self).run(online)
        var causes: [any Error] = online.sorted().filter { destinations[$0].state == .readOnly }.compactMap(storeFault)
        for node in online.intersection(silent).sorted() where destinations[node].state == .ready {
            let name = name(of: node)
            causes.append(
                Failure(.partly, "no answer from \(name) to the upload", hint: "have `quloud status` run on \(name)"))
        }
        let full = online.filter { destinations[$0].state == .full }
        if !full.isEmpty { causes.append(try await DestinationsFull(full, in: self)) }
        return causes.isEmpty ? nil : explain(UploadFailed(causes: causes))
    }

    private func storeFault(at node: NodeID) -> Failure? {
        guard let fault = destinations[node].reportedStore.faultText else { return nil }
        let name = name(of: node)
        return Failure(
            .partly, "\(name): \(fault)", hint: "have `quloud status` run on \(name) and follow its hint")
    }
}
