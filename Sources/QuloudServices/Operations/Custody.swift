import QuloudCore

/// `quloud custody log`: what the custody log says.
package struct CustodyLogRequest: Operation {
    package static let name = "custody-log"
    package static let fabricNeed = FabricNeed.never

    /// A backup set, a vault, an event log, a friend; nil for all.
    package var about: String?
    /// How many at most.
    package var limit: Int

    package init(about: String? = nil, limit: Int = 30) { (self.about, self.limit) = (about, limit) }

    /// The newest first, before all others those that wait for the next head.
    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [CustodyEntryReport] {
        let catalog = try node.owner().context.catalog
        let waiting = try await catalog.proposals(limit: .max).map(\.entry).filter { about ?? $0.subject == $0.subject }
        let reports = try await leaves(in: catalog).map { CustodyEntryReport(try $0.entry(), $0) }
        return Array((reports + waiting.map { CustodyEntryReport($0, nil) }).reversed().prefix(max(limit, 0)))
    }

    /// The last ones, in order.
    private func leaves(in catalog: any CustodyCatalog) async throws -> [CustodyLeaf] {
        guard let about else {
            let size = try await catalog.custody().log.size
            return try await catalog.leaves(from: size - min(size, UInt64(max(limit, 0))), limit: limit)
        }
        var found: [CustodyLeaf] = []
        for kind in CustodyKind.allCases {
            found += try await catalog.leaves(of: kind, about: about, from: 0, limit: .max)
        }
        return found.sorted { $0.index < $1.index }.suffix(max(limit, 0))
    }
}

/// An entry of the custody log. What an entry of its kind does not say is nil.
package struct CustodyEntryReport: Codable, Sendable, Equatable {
    /// Counted from 0; nil while it waits for the next head.
    package var number: UInt64?
    package var at: Int64
    /// Such as "snapshot.made".
    package var kind: String
    package var about: String
    package var hash: String?
    package var snapshot: String?
    package var files: UInt64?
    package var bytes: UInt64?
    package var failed: UInt64?
    package var node: String?
    /// Of a pointer, of a vault's keys; of trustees, how many are needed.
    package var version: UInt64?
    /// SHA-256 of what a pointer leads to.
    package var sha256: String?
    /// The numbers of events.
    package var firstEvent: UInt64?
    package var lastEvent: UInt64?
    /// Of a share, or an entitlement.
    package var recipient: String?
    /// That an entitlement is to.
    package var vault: String?

    init(_ entry: CustodyEntry, _ leaf: CustodyLeaf?) {
        (number, at, kind, about) = (leaf?.index, entry.at.milliseconds, entry.kind.name, entry.subject)
        hash = leaf?.name
        switch entry.fact {
        case .epochBegun(_, let epoch, _, _): version = UInt64(epoch)
        case .rootChanged: break
        case .snapshotMade(let made), .snapshotResealed(let made), .snapshotForgotten(let made),
            .snapshotReturned(let made):
            (snapshot, files, bytes) = (made.id.description, made.files, made.bytes)
        case .snapshotRestored(let made, let files, let bytes, let failed):
            (snapshot, self.files, self.bytes, self.failed) = (made.id.description, files, bytes, failed)
        case .drillDone(_, let files, let bytes, let failed):
            (self.files, self.bytes, self.failed) = (files, bytes, failed)
        case .memberAdmitted(let member), .memberChanged(let member), .memberExpelled(let member):
            node = member.node.description
        case .grantChanged(let member, _, let bytes): (node, self.bytes) = (member.description, bytes)
        case .auditCardGiven: break
        case .pointerMoved(let pointer):
            (version, sha256) = (pointer.version > 0 ? pointer.version : nil, pointer.sha256)
        case .logBatch(let batch), .strayFound(let batch):
            (firstEvent, lastEvent) = (batch.events.lowerBound, batch.events.upperBound)
        case .logTrimmed(_, let before): firstEvent = before
        case .shareMade(let share):
            (snapshot, files, bytes) = (share.snapshot.description, share.files, share.bytes)
            recipient = share.name
        case .shareEnded, .entitlementEnded, .deedSigned, .vaultListed, .strayAdopted, .keyVetoed, .settingsSaved,
            .extended:
            break
        case .trustMade(let trust): version = UInt64(trust.needed)
        case .entitled(let vault, let entitlement): (self.vault, recipient) = (vault, entitlement.name)
        case .keyGiven(_, let trustee, _): node = trustee.description
        }
    }
}

/// `quloud custody verify`: whether the log is as it was written, and hashes are an unbroken run of it.
package struct VerifyCustodyRequest: Operation {
    package static let name = "verify-custody"
    package static let fabricNeed = FabricNeed.never

    /// A set, a database or an event log; nil for the log alone.
    package var chain: String?
    /// SHA-256 in hexadecimal digits, in the order in which they were noted.
    package var hashes: [String]

    package init(chain: String? = nil, hashes: [String] = []) { (self.chain, self.hashes) = (chain, hashes) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> CustodyReport {
        let context = try node.owner().context
        let noted = try CustodyRun.hashes(hashes)
        let result = try await VerifyCustody(context).run()
        var report = CustodyReport(result)
        guard let chain, result.places.isEmpty else { return report }
        let links = try await context.catalog.links(of: chain)
        guard !links.isEmpty else {
            throw try await PointerRequest.unknown(chain, among: [.pointerMoved, .logBatch], in: context.catalog)
        }
        let run = try noted.isEmpty ? links.indices : CustodyRun.check(noted, in: links)
        report.chain = CustodyReport.Chain(name: chain, first: run.lowerBound + 1, count: run.count, of: links.count)
        return report
    }
}

package struct CustodyReport: Codable, Sendable, Equatable {
    package struct Chain: Codable, Sendable, Equatable {
        package var name: String
        /// Where the hashes are, counted from 1.
        package var first: Int
        package var count: Int
        package var of: Int
    }

    package var entries: UInt64
    package var root: String
    /// As programs that check logs take it.
    package var checkpoint: String
    /// What is not as it was written.
    package var damage: [String]
    package var chain: Chain?

    init(_ result: VerifyCustody.Result) {
        entries = result.book.log.size
        root = result.book.log.rootName
        checkpoint = String(decoding: result.book.checkpoint, as: UTF8.self)
        damage = result.places.map(\.description)
    }
}

/// `quloud pointer show`: where a name leads now.
package struct PointerRequest: Operation {
    package static let name = "pointer"
    package static let fabricNeed = FabricNeed.never

    package var pointer: String
    package init(_ pointer: String) { self.pointer = pointer }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> PointerReport {
        let catalog = try node.owner().context.catalog
        guard let leaf = try await catalog.lastLeaf(of: .pointerMoved, about: pointer),
            let report = PointerReport(try leaf.entry(), leaf)
        else { throw try await Self.unknown(pointer, among: [.pointerMoved], in: catalog) }
        return report
    }

    static func unknown(
        _ name: String, among kinds: [CustodyKind], in catalog: any CustodyCatalog
    ) async throws -> Failure {
        var known: [String] = []
        for kind in kinds { known += try await catalog.subjects(of: kind) }
        return Failure(
            .notFound, "the custody log has no pointer called \(name)",
            hint: known.isEmpty
                ? "the first backup of a set makes one" : "there are: " + known.prefix(20).joined(separator: ", "))
    }
}

package struct PointerReport: Codable, Sendable, Equatable {
    package var name: String
    package var version: UInt64
    package var movedAt: Int64
    /// SHA-256 of the plain bytes.
    package var sha256: String
    /// Of a set's snapshot, the manifest's first chunk.
    package var content: String
    /// Of its entry in the log.
    package var hash: String
    package var entry: UInt64
    /// The hash of the entry that moved it before; nil for the first.
    package var previous: String?

    init?(_ entry: CustodyEntry, _ leaf: CustodyLeaf) {
        guard case .pointerMoved(let pointer) = entry.fact else { return nil }
        (name, version, movedAt) = (pointer.name, pointer.version, entry.at.milliseconds)
        (sha256, content) = (pointer.sha256, pointer.contentName)
        (hash, self.entry) = (leaf.name, leaf.index)
        previous = pointer.previousName
    }
}
