import QuloudCore

/// `quloud share`: lets others read a snapshot, or paths in it.
package struct ShareRequest: Operation {
    package static let name = "share"
    package static let fabricNeed = FabricNeed.always

    package var snapshot: String
    /// As they were typed. Empty: everything.
    package var paths: [RawText]
    /// Where relative paths start. Absolute.
    package var directory: RawText
    /// Who is to read it, for the owner's own list.
    package var recipient = ""
    /// The text of a `ContactCard`: nobody else can use the code then.
    package var card: String?
    /// Copies all of it, so that it can be taken back.
    package var reseals = false

    package init(snapshot: String, paths: [RawText], directory: RawText = "/") {
        (self.snapshot, self.paths, self.directory) = (snapshot, paths, directory)
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> NewShareReport {
        let owner = try node.owner()
        let card = try card.map { try ContactCard(text: $0) }
        let chosen = try await SnapshotChoice.making(snapshot, having: paths, from: directory, of: owner)
        let name = recipient.isEmpty ? card?.name ?? "" : recipient
        let wish = MakeShare.Wish(paths: chosen.paths, name: name, reseals: reseals)
        let made = try await ShareService(owner).share(chosen.snapshot, wish, observer: OperationEvent.observer(emit))
        let now = owner.context.time.now
        return NewShareReport(
            share: ShareReport(made.record, at: now), words: card == nil ? made.code.words : nil,
            sealed: try card.map { try SealedCode.seal(made.code, to: $0) }, cardWords: card?.words)
    }
}

/// Holds what opens the share.
package struct NewShareReport: Codable, Sendable, Equatable {
    package var share: ShareReport
    /// For whoever has them; nil when it is for one person's card.
    package var words: [String]?
    /// A line for that person.
    package var sealed: String?
    /// Of that person's card, to compare.
    package var cardWords: [String]?
}

/// `quloud shares`: what others may read, the oldest first.
package struct SharesRequest: Operation {
    package static let name = "shares"
    package static let fabricNeed = FabricNeed.never

    package init() {}

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [ShareReport] {
        try await node.owner().context.catalog.shares().map { ShareReport($0.record, at: $0.madeAt) }
    }
}

package struct ShareReport: Codable, Sendable, Equatable {
    package var id: String
    /// Who is to read it; may be empty.
    package var recipient: String
    package var madeAt: Int64
    package var snapshot: String
    package var files: UInt64
    package var bytes: UInt64
    /// Ended, nobody reads any of it.
    package var isResealed: Bool

    init(_ record: ShareRecord, at moment: Timestamp) {
        (id, recipient, madeAt) = (record.id, record.name, moment.milliseconds)
        (snapshot, files, bytes) = (record.snapshot.description, record.files, record.bytes)
        isResealed = record.isResealed
    }
}

/// `quloud share end`: nobody is given what was sealed for a share any more.
package struct EndShareRequest: Operation {
    package static let name = "end-share"
    package static let fabricNeed = FabricNeed.always

    /// Its id, or the beginning of it.
    package var share: String

    package init(share: String) { self.share = share }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> EndedShareReport {
        let owner = try node.owner()
        let all = try await owner.context.catalog.shares().map(\.record)
        let matching = all.filter { $0.id.hasPrefix(share.lowercased()) }
        guard let found = matching.first, !share.isEmpty else {
            throw Failure(.notFound, "there is no share \(share)", hint: "quloud shares lists them")
        }
        guard matching.count == 1 else {
            throw Failure(.notFound, "\(share) begins the ids of \(matching.count) shares", hint: "type more of the id")
        }
        try await ShareService(owner).end(found, observer: OperationEvent.observer(emit))
        return EndedShareReport(id: found.id, isResealed: found.isResealed)
    }
}

package struct EndedShareReport: Codable, Sendable, Equatable {
    package var id: String
    package var isResealed: Bool
}

/// `quloud open`: what somebody else shares, into a folder.
package struct OpenShareRequest: Operation {
    package static let name = "open-share"
    package static let fabricNeed = FabricNeed.always

    /// Twelve words, or a line for this owner's card.
    package var code: String
    /// Absolute.
    package var target: RawText
    package var overwrite: Bool

    package init(code: String, target: RawText, overwrite: Bool = false) {
        (self.code, self.target, self.overwrite) = (code, target, overwrite)
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> RestoreReport {
        let owner = try node.owner()
        let code = try read(with: owner.context.keys.contact)
        let reading = try ReadShare(owner.context, code, over: try await node.openCatalog())
        let tree = try RestoreRequest.openTarget(target, overwrite: overwrite, in: node)
        let observer = OperationEvent.observer(emit)
        let ((snapshot, done), took) = try await owner.timed {
            let snapshot = try await reading.find()
            return (snapshot, try await reading.restore(snapshot, into: tree, observer: observer))
        }
        return RestoreReport(
            snapshot: snapshot.id.description, takenAt: snapshot.createdAt.milliseconds, newer: 0, target: target,
            files: done.files, unchanged: done.unchangedFiles, bytes: done.bytes, problems: done.problems,
            incomplete: done.incomplete, missed: 0, seconds: took.inSeconds)
    }

    private func read(with keys: ContactKeys) throws -> ShareCode {
        if SealedCode.isOne(code) { return try SealedCode.open(code, with: keys) }
        do {
            return try ShareCode(words: code.split(whereSeparator: \.isWhitespace).map(String.init))
        } catch {
            throw Failure(.wrongKey, "the code: \(error)", hint: "compare the twelve words, one by one")
        }
    }
}

/// `quloud contact`: this owner's card, for others who want to share something with it.
package struct ContactRequest: Operation {
    package static let name = "contact"
    package static let fabricNeed = FabricNeed.never

    /// What it is to say of whom it is; nil for the machine's name.
    package var owner: String?

    package init(owner: String? = nil) { self.owner = owner }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> ContactReport {
        let (card, text) = try node.owner().context.keys.contact.card(of: owner ?? node.host)
        return ContactReport(name: card.name, card: text, words: card.words)
    }
}

package struct ContactReport: Codable, Sendable, Equatable {
    package var name: String
    package var card: String
    /// For people to compare.
    package var words: [String]
}
