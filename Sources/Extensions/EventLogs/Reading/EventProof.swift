import QuloudCore
import QuloudCrypto
import QuloudOwner

/// Shows to anybody that an event stands in a log as it is, and since when: the event, the way to the root of its batch, the entry that names
/// this root, the way to the root of the custody log, and the checkpoint that its owner signed and witnesses cosigned.
///
/// Text: a line for each part, a blank line, then the checkpoint as C2SP tlog-checkpoint has it.
package struct EventProof: Sendable, Equatable {
    private static let title = "quloud event proof 1"
    package static let sizeMax = 1 << 20

    package let event: LogEvent
    /// In the tree of its batch.
    package let path: [Bytes32]
    /// Of the custody log, as its tree has it.
    package let entry: [UInt8]
    package let entryIndex: UInt64
    package let entryPath: [Bytes32]
    package let checkpoint: SignedNote

    package init(
        event: LogEvent, path: [Bytes32], entry: [UInt8], entryIndex: UInt64, entryPath: [Bytes32],
        checkpoint: SignedNote
    ) {
        self.event = event
        self.path = path
        self.entry = entry
        self.entryIndex = entryIndex
        self.entryPath = entryPath
        self.checkpoint = checkpoint
    }

    /// - Throws: `LogError.missing`, `LogError.waits`, and whatever keeps the batch from being read.
    package init(of number: UInt64, in log: LogName, _ context: OwnerContext, _ spool: any LogSpool) async throws {
        guard let known = try await spool.log(log) else { throw LogError.unknown(log) }
        guard (1...max(known.last, 1)).contains(number), number <= known.last else {
            throw LogError.missing(number, in: log)
        }
        guard let batch = try await spool.batch(with: number, in: log) else {
            throw number > known.batched ? LogError.waits(number, in: log) : LogError.missing(number, in: log)
        }
        guard let leaf = try await Self.leaf(of: batch.entry, in: context.catalog),
            let (checkpoint, hashes) = try await Self.place(of: leaf.index, context)
        else { throw LogError.waits(number, in: log) }
        let content = try await BatchReader(context, spool).open(batch)
        let index = number - batch.entry.events.lowerBound
        event = content.events[Int(index)]
        path = content.tree.inclusionProof(of: index) ?? []
        (entry, entryIndex, entryPath) = (leaf.bytes, leaf.index, hashes)
        self.checkpoint = checkpoint
    }

    /// The checkpoint with the entry that most witnesses have cosigned, or else the newest, and the way to its root.
    private static func place(of index: UInt64, _ context: OwnerContext) async throws -> (SignedNote, [Bytes32])? {
        let (catalog, owner) = (context.catalog, context.keys.headKey)
        var notes: [UInt64: SignedNote] = [:]
        for bytes in try await [catalog.custody().checkpoint] + catalog.witnessWords().map(\.note) {
            guard let note = try? SignedNote(parsing: bytes), let size = try? Checkpoint.verified(note, by: owner).size,
                size > index
            else { continue }
            var merged = notes[size] ?? note
            guard merged.text == note.text else { continue }
            for line in note.signatures
            where !merged.signatures.contains(line) && merged.signatures.count < SignedNote.signaturesMax {
                merged.add(line)
            }
            notes[size] = merged
        }
        for (size, note) in notes.sorted(by: {
            ($0.value.signatures.count, $0.key) > ($1.value.signatures.count, $1.key)
        }) {
            guard let plan = MerklePlan.inclusion(of: index, in: size) else { continue }
            let known = try await catalog.hashes(of: plan.nodes)
            let found = plan.nodes.compactMap { known[$0] }
            // What a witness saw may belong to a branch of the history that a recovery has left.
            guard found.count == plan.nodes.count,
                try await CatalogLog(catalog).place(of: Checkpoint(text: note.text)) == .within
            else { continue }
            return (note, plan.hashes(from: found))
        }
        return nil
    }

    /// The nodes in whose names the checkpoint is cosigned. Only `check` with a witness's key tells that they did.
    package var cosigners: [NodeID] {
        checkpoint.signatures.compactMap { line in
            NodeID(hex: String(line.name.suffix(64))).flatMap { Cosignature.name(of: $0) == line.name ? $0 : nil }
        }
    }

    /// Batches are in the order of their numbers.
    private static func leaf(of batch: LogBatch, in catalog: any CustodyCatalog) async throws -> CustodyLeaf? {
        var index: UInt64 = 0
        while true {
            let leaves = try await catalog.leaves(of: .logBatch, about: batch.name, from: index, limit: 1024)
            guard let last = leaves.last else { return nil }
            let found = try leaves.first { leaf in
                guard case .logBatch(let found) = try leaf.entry().fact else { return false }
                return found.number == batch.number
            }
            if let found { return found }
            index = last.index + 1
        }
    }
}

// MARK: - As a file

extension EventProof {
    package var text: String {
        func line(_ word: String, _ parts: [String]) -> String { ([word] + parts).joined(separator: " ") + "\n" }
        return line(Self.title, [])
            + line("event", [Base64.encode(event.encoded)])
            + line("path", path.map { Base64.encode($0) })
            + line("entry", ["\(entryIndex)", Base64.encode(entry)])
            + line("path", entryPath.map { Base64.encode($0) })
            + "\n" + String(decoding: checkpoint.encoded, as: UTF8.self)
    }

    package init(parsing text: [UInt8]) throws(EventProofError) {
        guard text.count <= Self.sizeMax else { throw .malformed(line: 1) }
        let lines = text.split(separator: UInt8(ascii: "\n"), maxSplits: 6, omittingEmptySubsequences: false)
            .map { $0.split(separator: UInt8(ascii: " ")).map { String(decoding: $0, as: UTF8.self) } }
        guard lines.first?.joined(separator: " ") == Self.title else { throw .malformed(line: 1) }
        func fields(_ number: Int, _ word: String, _ count: ClosedRange<Int>) throws(EventProofError) -> [String] {
            guard lines.count > number, lines[number].first == word, count.contains(lines[number].count - 1) else {
                throw .malformed(line: number + 1)
            }
            return Array(lines[number].dropFirst())
        }
        func hashes(_ number: Int) throws(EventProofError) -> [Bytes32] {
            let fields = try fields(number, "path", 0...MerkleProof.countMax)
            let hashes = fields.compactMap { Base64.decode($0).flatMap { Bytes32($0) } }
            guard hashes.count == fields.count else { throw .malformed(line: number + 1) }
            return hashes
        }
        guard let event = Base64.decode(try fields(1, "event", 1...1)[0]).flatMap({ try? LogEvent(encoded: $0) }) else {
            throw .malformed(line: 2)
        }
        let place = try fields(3, "entry", 2...2)
        guard let index = UInt64(place[0]), let entry = Base64.decode(place[1]) else { throw .malformed(line: 4) }
        guard lines.count == 7, lines[5].isEmpty,
            let gap = text.indices.dropFirst().first(where: { text[$0] == 0x0A && text[$0 - 1] == 0x0A }),
            let checkpoint = try? SignedNote(parsing: Array(text[(gap + 1)...]))
        else { throw .malformed(line: 7) }
        self.event = event
        path = try hashes(2)
        (self.entry, entryIndex, entryPath) = (entry, index, try hashes(4))
        self.checkpoint = checkpoint
    }
}

// MARK: - Checking

/// The exact step at which a proof fails.
package enum EventProofError: Error, Sendable, Equatable {
    case malformed(line: Int)
    /// The event is not in the batch that the entry names.
    case event
    /// The entry is no batch, or another one's.
    case entry
    /// The custody log of the checkpoint does not have the entry.
    case log
    /// Nobody signed the checkpoint whose log it is.
    case signature
    /// It is the log of somebody else than was expected.
    case owner(HeadKey)
    /// The witness of that name did not cosign the checkpoint.
    case witness(String)
}

/// What a proof shows.
package struct ProvenEvent: Sendable, Equatable {
    package let log: String
    package let event: LogEvent
    /// Who signed.
    package let owner: HeadKey
    /// When the owner's node closed the batch, by its clock.
    package let closedAt: Timestamp
    /// How many entries the custody log had.
    package let size: UInt64
    /// See `EventProof.cosigners`.
    package let cosigners: [NodeID]
    /// When each of the witnesses whose keys were given cosigned, by its own clock.
    package let witnessed: [Timestamp]
}

extension EventProof {
    /// Needs nothing but the proof.
    /// - Parameter owner: whose log it has to be; `nil` for anybody's.
    /// - Parameter witnesses: each of them has to have cosigned.
    package func check(by owner: HeadKey? = nil, witnesses: [NoteKey] = []) throws(EventProofError) -> ProvenEvent {
        guard let entry = try? CustodyEntry(encoded: self.entry), case .logBatch(let batch) = entry.fact,
            batch.events.contains(event.number)
        else { throw .entry }
        guard
            MerkleProof.includes(
                event.leaf, at: event.number - batch.events.lowerBound, size: batch.count, root: batch.root, proof: path
            )
        else { throw .event }
        guard let signer = signer, let checkpoint = try? Checkpoint.verified(self.checkpoint, by: signer) else {
            throw .signature
        }
        guard
            MerkleProof.includes(
                MerkleHash.leaf(self.entry), at: entryIndex, size: checkpoint.size, root: checkpoint.root,
                proof: entryPath)
        else { throw .log }
        if let owner, owner != signer { throw .owner(signer) }
        var witnessed: [Timestamp] = []
        for key in witnesses {
            guard let moment = try? Cosignature.time(of: self.checkpoint, by: key) else { throw .witness(key.name) }
            witnessed.append(moment)
        }
        return ProvenEvent(
            log: batch.name, event: event, owner: signer, closedAt: entry.at, size: checkpoint.size,
            cosigners: cosigners,
            witnessed: witnessed)
    }

    /// The checkpoint names it.
    private var signer: HeadKey? {
        guard let origin = try? Checkpoint(text: checkpoint.text).origin, let slash = origin.lastIndex(of: "/") else {
            return nil
        }
        return HeadKey(hex: String(origin[origin.index(after: slash)...]))
    }
}

extension EventProofError: ExplainedError {
    package var failure: Failure {
        switch self {
        case .malformed(let line):
            Failure(
                .usage, "invalid event proof: cannot parse line \(line)",
                hint: "create a proof with `quloud log prove NAME NUMBER`")
        case .event: wrong("the event differs from the one in the log")
        case .entry: wrong("it does not refer to a batch that contains this event")
        case .log: wrong("the signed custody log does not contain this batch")
        case .signature: wrong("the checkpoint has no valid signature from the log's owner")
        case .witness(let name): wrong("it has no valid cosignature from \(name)")
        case .owner(let owner): wrong("it was signed by a different owner, whose key is \(owner)")
        }
    }

    private func wrong(_ what: String) -> Failure {
        Failure(.failed, "the proof is invalid: \(what)", hint: "do not rely on this event; ask for a new proof")
    }
}
