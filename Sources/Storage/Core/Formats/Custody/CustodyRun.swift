import QuloudCrypto

/// One link of a chain in the log: a pointer of a name, or a batch of a log.
package struct CustodyLink: Hashable, Sendable {
    /// The hash of the entry.
    package let hash: Bytes32
    /// What else people may have noted of it: the hash of the plain bytes, of where they lie, the root of a batch.
    package let others: [Bytes32]

    package init(hash: Bytes32, others: [Bytes32] = []) { (self.hash, self.others) = (hash, others) }

    package init?(_ leaf: CustodyLeaf, _ entry: CustodyEntry) {
        switch entry.fact {
        case .pointerMoved(let pointer): self.init(hash: leaf.hash, others: [pointer.digest, pointer.content])
        case .logBatch(let batch): self.init(hash: leaf.hash, others: [batch.root])
        default: return nil
        }
    }

    /// - Parameter prefix: hexadecimal digits in lower case.
    package func hashes(beginning prefix: String) -> [Bytes32] { ([hash] + others).filter { $0.hex.hasPrefix(prefix) } }

    func isCalled(_ hash: Bytes32) -> Bool { self.hash == hash || others.contains(hash) }
}

/// Whether hashes that somebody noted are one run of a chain, with nothing left out: pure.
package enum CustodyRun {
    package enum Fault: Error, Hashable, Sendable {
        /// The chain has nothing with this hash.
        case foreign(Bytes32)
        case repeated(Bytes32)
        /// In the chain the second comes before the first.
        case swapped(Bytes32, Bytes32)
        /// Between these two there are others; the first of them is named.
        case missing(Bytes32, after: Bytes32, before: Bytes32)
    }

    /// - Returns: where in the chain they are.
    package static func check(_ hashes: [Bytes32], in chain: [CustodyLink]) throws(Fault) -> Range<Int> {
        var places: [Bytes32: [Int]] = [:]
        for (place, link) in chain.enumerated() {
            for hash in Set([link.hash] + link.others) { places[hash, default: []].append(place) }
        }
        if let foreign = hashes.first(where: { places[$0] == nil }) { throw .foreign(foreign) }
        // The same content may have been there several times.
        for start in hashes.first.flatMap({ places[$0] }) ?? [] where start + hashes.count <= chain.count {
            if zip(hashes, chain[start...]).allSatisfy({ $1.isCalled($0) }) { return start..<start + hashes.count }
        }
        var seen: Set<Bytes32> = []
        for hash in hashes where !seen.insert(hash).inserted { throw .repeated(hash) }
        var last: (hash: Bytes32, place: Int)?
        var gap: Fault?
        for hash in hashes {
            let next = places[hash]?.first { $0 > last?.place ?? -1 }
            if let last {
                guard let next else { throw .swapped(last.hash, hash) }
                if gap == nil, next > last.place + 1 {
                    gap = .missing(chain[last.place + 1].hash, after: last.hash, before: hash)
                }
            }
            if let next { last = (hash, next) }
        }
        if let gap { throw gap }
        return 0..<0
    }
}

extension CustodyRun.Fault: ExplainedError {
    package var failure: Failure {
        let what =
            switch self {
            case .foreign(let hash): "\(hash.hex) is not in the sequence"
            case .repeated(let hash): "\(hash.hex) is given twice"
            case .swapped(let first, let second): "\(second.hex) comes before \(first.hex), not after it"
            case .missing(let hash, let before, let after):
                "\(hash.hex) is missing between \(before.hex) and \(after.hex)"
            }
        return Failure(
            .loss, "these hashes are not an unbroken sequence: \(what)",
            hint: "run `quloud custody log` to see the entries in order")
    }
}
