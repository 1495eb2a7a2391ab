import QuloudCore
import QuloudCrypto
import QuloudOwner
import QuloudSQLite

/// The owner's side: what it asks of its catalog while it places, audits, reports, starts and backs up again.
struct CatalogWork {
    let path: String
    let chunks: Int
    private let nodes: SyntheticNodes
    private let owner: OwnerKeys
    private let mailbox: SealedBox.KeyPair

    init(path: String, chunks: Int) throws {
        self.path = path
        self.chunks = chunks
        nodes = try SyntheticNodes()
        owner = try OwnerKeys(root: SecretBytes(copying: [UInt8](repeating: 1, count: OwnerKeys.rootCount)))
        mailbox = try owner.mailbox(number: 1)
    }

    /// Receipts that come with one delivery of the broker at most, and replicas that are planned at once.
    private static let receipts = 64
    private static let page = 384
    /// Chunks put in with one transaction.
    private static let filled = 10_000

    func run(_ stopwatch: Stopwatch) async throws {
        let catalog = try await SQLiteOwnerCatalog.open(at: path)
        try await fill(catalog)
        try await receive(catalog, stopwatch)
        try await plan(catalog, stopwatch)
        try await renew(catalog, stopwatch)
        try await giveUp(catalog, stopwatch)
        for _ in 0..<101 {
            try await stopwatch.measure(part: "status (catalog)") {
                _ = try await catalog.summary()
                _ = try await catalog.snapshots()
                _ = try await catalog.lastAudit()
                _ = try await catalog.nextAuditDue()
                return 1
            }
        }
        try await recognise(catalog, stopwatch)
        try await forget(catalog, stopwatch)
        try await prune(catalog, stopwatch)
        try await catalog.close()
        try await start(stopwatch)
    }

    private func fill(_ catalog: SQLiteOwnerCatalog) async throws {
        for first in stride(from: 0, to: chunks, by: Self.filled) {
            let numbers = first..<min(first + Self.filled, chunks)
            try await catalog.prepare(numbers.map(Synthetic.prepared))
            try await catalog.record(numbers.flatMap(nodes.accepted))
            let directories = Dictionary(grouping: numbers) { $0 / Synthetic.filesPerDirectory }
            try await catalog.apply(
                directories.map { directory, files in
                    CacheChange(
                        directory: Synthetic.directory(directory), changed: files.map(Synthetic.file), removed: [])
                })
        }
    }

    /// Receipts of chunks that were just published: opened, checked, and put on record.
    private func receive(_ catalog: SQLiteOwnerCatalog, _ stopwatch: Stopwatch) async throws {
        let each = Self.receipts / Synthetic.quorum
        let times = 51
        try await catalog.prepare((chunks..<chunks + each * times).map(Synthetic.prepared))
        for time in 0..<times {
            let first = chunks + each * time
            let numbers = first..<first + each
            let envelope = try ReceiptEnvelope.seal(
                numbers.flatMap(nodes.receipts), to: MailboxID(mailbox.publicKey))
            try await stopwatch.measure("receiving an ack") {
                let genuine = try ReceiptEnvelope.open(envelope, with: mailbox).genuine
                let accepted = zip(genuine, numbers.flatMap { [Int](repeating: $0, count: Synthetic.quorum) }).map {
                    nodes.accepted($1, $0)
                }
                guard accepted.count == each * Synthetic.quorum else { throw WrongAnswer("\(accepted.count) receipts") }
                try await stopwatch.measure(part: "receiving an ack: recording it (catalog)") {
                    try await catalog.record(accepted)
                    return accepted.count
                }
                return accepted.count
            }
        }
    }

    /// Never asked again, while all that lies there falls due: the others' work must not grow by it.
    private var dead: NodeID { nodes.known[0].id }

    /// A page of leases that end soon, and what was granted, beside the dead holder's that nobody renews.
    private func renew(_ catalog: SQLiteOwnerCatalog, _ stopwatch: Stopwatch) async throws {
        let soon = Synthetic.leaseUntil.advanced(by: .seconds(1))
        for round in 0..<16 {
            let node = nodes.known[1 + round % 4].id
            try await stopwatch.measure(part: "renewing a lease (catalog)") {
                let page = try await catalog.replicasExpiring(
                    from: Timestamp(milliseconds: .min), before: soon, on: node, after: nil, limit: 256)
                let granted = page.map {
                    ReplicaChange($0, .lease(until: $0.leaseUntil.advanced(by: .seconds(90 * 86_400))))
                }
                return try await catalog.apply(granted).count
            }
        }
    }

    /// The dead holder lets questions go by, and is given up with what it had.
    private func giveUp(_ catalog: SQLiteOwnerCatalog, _ stopwatch: Stopwatch) async throws {
        let (dead, hour) = (dead, Duration.seconds(3600))
        for _ in 0..<31 {
            try await stopwatch.measure(part: "a question that a dead holder lets go by (catalog)") {
                try await catalog.missed([MissedAnswer(dead, span: hour, owesProof: false)], at: Synthetic.now).count
            }
        }
        for _ in 0..<5 {
            try await stopwatch.measure(part: "giving up a replica of a dead holder (catalog)") {
                try await catalog.giveUp(dead, silentFor: hour, at: Synthetic.now, limit: 1000)
            }
        }
    }

    /// Takes what is due on one day, looks its chunks up, and makes the key of each; then puts the next audit off, as proofs do.
    private func plan(_ catalog: SQLiteOwnerCatalog, _ stopwatch: Stopwatch) async throws {
        for _ in 0..<15 {
            var due: [Replica] = []
            try await stopwatch.measure("planning an audit") {
                try await stopwatch.measure(part: "planning an audit: what is due (catalog)") {
                    due = []
                    let audits = try await catalog.nextAudits()
                    for node in audits.keys.sorted() where node != dead && due.count < Self.page {
                        due += try await catalog.replicasDue(
                            by: Synthetic.endOfFirstDay, on: node, limit: Self.page - due.count)
                    }
                    _ = try await catalog.chunks(Array(Set(due.map(\.chunk))))
                    return due.count
                }
                for replica in due { try makeKey(replica) }
                return due.count
            }
            let later = due.map { replica in
                ReplicaChange(
                    replica,
                    .prove(at: replica.nextAudit, next: replica.nextAudit.advanced(by: .seconds(30 * 86_400))))
            }
            try await stopwatch.measure(part: "recording a proof (catalog)") {
                _ = try await catalog.apply(later)
                return due.count
            }
        }
    }

    private func makeKey(_ replica: Replica) throws {
        guard let node = nodes.known.first(where: { $0.id == replica.node }) else { throw WrongAnswer("a node") }
        _ = try owner.pairwiseKey(
            ownership: owner.ownership.keys(of: replica.chunk), agreementKey: node.agreementKey, chunk: replica.chunk)
    }

    /// What an unchanged backup asks: the files of a folder, and whether their chunks are still stored.
    private func recognise(_ catalog: SQLiteOwnerCatalog, _ stopwatch: Stopwatch) async throws {
        let directories = chunks / Synthetic.filesPerDirectory
        for time in 0..<101 {
            let number = Int(Synthetic.mixed(UInt64(time)) % UInt64(directories))
            try await stopwatch.measure(part: "an unchanged file (catalog)") {
                let files = try await catalog.cached(in: Synthetic.directory(number), from: [], limit: 1025)
                let known = try await catalog.chunks(
                    files.flatMap { try FileContent.decode($0.content).map(\.chunk.id) })
                guard known.count == files.count else {
                    throw WrongAnswer("\(known.count) of \(files.count) chunks known")
                }
                return files.count
            }
        }
    }

    /// A head after the other, each with one snapshot more and one less.
    private func forget(_ catalog: SQLiteOwnerCatalog, _ stopwatch: Stopwatch) async throws {
        for number in 1...31 {
            let last = try await catalog.head()?.mark
            let forgotten = try await catalog.snapshots().map(\.id)
            try await stopwatch.measure(part: "forgetting a snapshot (catalog)") {
                let isNewest = try await catalog.advance(
                    to: HeadRecord(sequence: UInt64(number), bytes: [UInt8(number)]), after: last,
                    adding: [Synthetic.snapshot(number)], forgetting: Set(forgotten), at: Synthetic.now)
                return isNewest ? 1 : 0
            }
        }
    }

    /// Marks what is wanted, finds what is not, and lets that go.
    private func prune(_ catalog: SQLiteOwnerCatalog, _ stopwatch: Stopwatch) async throws {
        var marks = ChunkMarks()
        for round in 0..<31 {
            let wanted = (0..<1000).map {
                Synthetic.chunk(Int(Synthetic.mixed(UInt64(round * 1000 + $0)) % UInt64(chunks)))
            }
            try await stopwatch.measure(part: "marking a chunk that is wanted (catalog)") {
                for number in try await catalog.numbers(of: wanted).values { marks.insert(number) }
                return wanted.count
            }
        }
        for round in 0..<15 {
            let position = chunks / 20 * round
            var page: [NumberedChunk] = []
            try await stopwatch.measure(part: "looking at a chunk while pruning (catalog)") {
                page = try await catalog.chunks(numberedAfter: position, limit: 512)
                return page.count
            }
            page.removeAll { marks.contains($0.number) }
            try await stopwatch.measure(part: "letting go of a chunk (catalog)") {
                try await catalog.letGo(page.map(\.id))
                return page.count
            }
        }
    }

    /// What an owner's node does before it serves and in its first round.
    private func start(_ stopwatch: Stopwatch) async throws {
        for _ in 0..<31 {
            var opened: SQLiteOwnerCatalog?
            try await stopwatch.measure(part: "start-up (catalog)") {
                let catalog = try await SQLiteOwnerCatalog.open(at: path)
                opened = catalog
                _ = try await catalog.head()
                _ = try await catalog.mailboxes()
                try await catalog.setQuorum(to: Synthetic.quorum)
                _ = try await catalog.nextAuditDue()
                _ = try await catalog.chunksBelowQuorum(after: nil, limit: 1)
                return 1
            }
            try await opened?.close()
        }
    }
}

/// The adapter did not answer what was put in.
struct WrongAnswer: Error, CustomStringConvertible {
    let description: String
    init(_ description: String) { self.description = description }
}
