import QuloudCrypto

/// What can be read from the log with what its port gives.
extension CustodyCatalog {
    /// Entries of one kind about one thing, in order.
    /// - Throws: `CatalogError`, `CustodyError`.
    package func entries(_ kind: CustodyKind, about subject: String) async throws -> [CustodyEntry] {
        try await leaves(of: kind, about: subject, from: 0, limit: .max).map { try $0.entry() }
    }

    /// Where a name leads now.
    /// - Throws: `CatalogError`, `CustodyError`.
    package func pointer(_ name: String) async throws -> (pointer: Pointer, hash: Bytes32)? {
        guard let leaf = try await lastLeaf(of: .pointerMoved, about: name),
            case .pointerMoved(let pointer) = try leaf.entry().fact
        else { return nil }
        return (pointer, leaf.hash)
    }

    /// The versions of a set, a database or a log, in order.
    /// - Throws: `CatalogError`, `CustodyError`.
    package func links(of name: String) async throws -> [CustodyLink] {
        let pointers = try await leaves(of: .pointerMoved, about: name, from: 0, limit: .max)
        let leaves = pointers.isEmpty ? try await leaves(of: .logBatch, about: name, from: 0, limit: .max) : pointers
        var numbers: Set<UInt64> = []
        return try leaves.compactMap { leaf in
            let entry = try leaf.entry()
            if case .logBatch(let batch) = entry.fact, !numbers.insert(batch.number).inserted { return nil }
            return CustodyLink(leaf, entry)
        }
    }

    /// The batches of a log, each once and in order. One that was uploaded again has the chunks of its last entry.
    /// - Throws: `CatalogError`, `CustodyError`.
    package func batches(of log: String) async throws -> [LogBatch] {
        var batches: [LogBatch] = []
        var places: [UInt64: Int] = [:]
        var next: UInt64 = 0
        while case let page = try await leaves(of: .logBatch, about: log, from: next, limit: 1024), let last = page.last
        {
            next = last.index + 1
            for leaf in page {
                guard case .logBatch(let batch) = try leaf.entry().fact else { continue }
                if let place = places[batch.number], batches[place].root == batch.root {
                    batches[place] = batch
                } else {
                    places[batch.number] = batches.count
                    batches.append(batch)
                }
            }
        }
        return batches
    }

    /// The number of the first event of a log that was not let go of, as far as the log tells.
    /// - Throws: `CatalogError`, `CustodyError`.
    package func firstEvent(of log: String) async throws -> UInt64 {
        try await entries(.logTrimmed, about: log).map {
            if case .logTrimmed(_, let first) = $0.fact { first } else { 0 }
        }
        .max() ?? 0
    }

    /// The roots of all batches that a log ever had.
    /// - Throws: `CatalogError`, `CustodyError`.
    package func roots(of log: String) async throws -> Set<Bytes32> {
        Set(
            try await entries(.logBatch, about: log).compactMap {
                if case .logBatch(let batch) = $0.fact { batch.root } else { nil }
            })
    }

    /// Who is in this node's fabric, by what the log says last, or will.
    /// - Throws: `CatalogError`, `CustodyError`.
    package func toldMembers() async throws -> [NodeID: MemberRecord] {
        var leaves: [CustodyLeaf] = []
        for kind in [CustodyKind.memberAdmitted, .memberChanged, .memberExpelled] {
            for member in try await subjects(of: kind) {
                if let last = try await lastLeaf(of: kind, about: member) { leaves.append(last) }
            }
        }
        let logged = try leaves.sorted { $0.index < $1.index }.map { try $0.entry() }
        let waiting = try await proposals(limit: .max).map(\.entry)
        return (logged + waiting).reduce(into: [:]) { told, entry in
            switch entry.fact {
            case .memberAdmitted(let member), .memberChanged(let member): told[member.node] = member
            case .memberExpelled(let member): told[member.node] = nil
            default: break
            }
        }
    }

    /// What appending took when the log had that size.
    /// - Throws: `CatalogError`, `CustodyError` when hashes of it are not here.
    package func frontier(at size: UInt64) async throws -> MerkleFrontier {
        let nodes = MerklePlan.root(of: size).nodes
        let known = try await hashes(of: nodes)
        guard let frontier = MerkleFrontier(size: size, peaks: nodes.compactMap { known[$0] }) else {
            throw CustodyError.damaged(.frontier)
        }
        return frontier
    }
}
