import FoundationEssentials
import QuloudCore
import QuloudCrypto
import QuloudEventLogs
import QuloudOwner
import QuloudRuntime
import QuloudServices
import QuloudSharing
import QuloudSystem

/// The owner's event log `jobs`, which gets the trustees' records of releases.
struct JobLog: Sendable {
    struct Entry: Sendable {
        let release: JobRelease
        let requester: String
        /// The files that the passages came from.
        let files: [String]
    }

    private struct Event: Decodable {
        let release: String
        let requester: String
        let files: [String]
    }

    private static let name = "jobs"

    let owner: OwnerService

    /// Fetches the records that trustees have kept, and returns the current trustees that did not answer.
    /// - Parameters:
    ///   - asksFormer: also those who were trustees earlier.
    ///   - uploads: false for a caller that has locked the history.
    @discardableResult
    func collect(asksFormer: Bool, uploads: Bool = true) async throws -> Set<NodeID> {
        let (catalog, line) = (owner.context.catalog, FabricLine(owner.context, as: owner.folders.host))
        var silent: Set<NodeID> = []
        guard !owner.context.settings.readsOnly else { return silent }
        for vault in try await WorkerBook(owner.context).policies.keys.sorted() {
            let current = Set(try await catalog.trust(of: vault)?.record.trustees ?? [])
            let all = asksFormer ? Set(try await catalog.trustRecords(of: vault).flatMap(\.record.trustees)) : current
            let first = try await line.ask(all.sorted(), .collect(vault: vault, received: [])) {
                current.isSubset(of: $0.keys)
            }
            silent.formUnion(current.subtracting(first.keys))
            for (node, answer) in first.sorted(by: { $0.key < $1.key }) {
                var (answer, pages): (JobAnswer?, Int) = (answer, 0)
                // A trustee that sends the same again and again is not believed for ever.
                while case .releases(let page)? = answer, !page.isEmpty, pages < JobTrustee.uncollectedMax {
                    for release in page where release.isGenuine && release.grant.value.trustee == node {
                        if release.isOf(vault, line.card.signingKey) { try await append(release) }
                    }
                    if uploads { try await upload() }
                    answer = try await line.ask(node, .collect(vault: vault, received: page.map(\.digest)))
                    pages += 1
                }
                if answer == nil { silent.insert(node) }
            }
        }
        return silent
    }

    /// The newest record of each release. Other events in a log of this name are passed over.
    func entries(in node: NodeServices) async throws -> [Entry] {
        guard try await !WorkerBook(owner.context).policies.isEmpty else { return [] }
        var (query, found) = (LogQueryRequest(log: Self.name), [[UInt8]: Entry]())
        while true {
            let page: LogPageReport
            do { page = try await query.run(in: node) { _ in } } catch LogError.unknown { return [] }
            for text in page.events.map(\.text) {
                guard let event = try? JSONDecoder().decode(Event.self, from: Data(text.utf8)),
                    let release = Base64.decode(event.release).flatMap({ try? JobRelease(encoded: $0) }),
                    release.isGenuine
                else { continue }
                let key = release.grant.value.order.bytes + release.grant.value.trustee.value.bytes
                if found[key]?.release.end == nil {
                    found[key] = Entry(release: release, requester: event.requester, files: event.files)
                }
            }
            if page.isEnd { break }
            query.after = page.after
        }
        return found.values.sorted {
            ($0.release.grant.value.at, $0.release.grant.value.trustee) < (
                $1.release.grant.value.at, $1.release.grant.value.trustee
            )
        }
    }

    /// A trustee does not give a record again after its receipt, so a lost machine must not have the only copy.
    private func upload() async throws {
        do {
            try await LogService(owner).keepLogs(only: [LogName(Self.name)]) { _ in }
        } catch {
            try Task.checkCancellation()
            // They are on disk, and wait there like any other events.
            owner.logger.tellFailure(of: "collecting job records", error, saying: "could not upload the job records")
        }
    }

    private func append(_ release: JobRelease) async throws {
        let (order, grant) = (release.order.value, release.grant.value)
        var files: [String] = []
        if case .done(let attested) = release.end {
            files = attested.record.value.note(for: owner.context.keys.contact)?.files ?? []
        }
        let event: JSONValue = [
            "job": .string(order.id.hex), "vault": .string(order.vault),
            "requester": .string(try await name(of: order)),
            "worker": .string(release.worker.name), "trustee": .string(grant.trustee.description),
            "evidence": .string(grant.evidence.hex), "state": .string(release.state),
            "files": .array(files.map(JSONValue.string)),
            "release": .string(Base64.encode(release.encoded)),
        ]
        // A record that comes again, because its receipt was lost, is not appended again.
        let key = release.digest.bytes.prefix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
        _ = try await LogService(owner).append(
            LogPart(log: LogName(Self.name), key: key, texts: [EventText(event.text.utf8)]))
    }

    /// By the owner's own entitlements, even ended ones: the name in an order is the requester's choice.
    private func name(of order: JobOrder) async throws -> String {
        let (catalog, key) = (owner.context.catalog, order.requester.signingKey)
        guard key != order.owner else { return owner.folders.host }
        for id in try await catalog.subjects(of: .entitled) {
            for case .entitled(order.vault, let one) in try await catalog.entries(.entitled, about: id).map(\.fact)
            where one.key == key {
                return one.name
            }
        }
        return "card \(key.hex.prefix(12))"
    }
}

extension JobRelease {
    /// The requester, the trustee and the worker signed what it says of them.
    var isGenuine: Bool {
        do {
            try order.require(by: order.value.requester.signingKey, "")
            try grant.require(by: grant.value.trustee.value, "")
            try evidence.appraise(as: worker, for: order.value)
            if case .done(let attested) = end { try attested.record.require(by: worker.key, "") }
            return grant.value.order == order.value.digest && grant.value.evidence == evidence.digest
        } catch {
            return false
        }
    }

    var state: String {
        switch end {
        case .done: "done"
        case .failed: "failed"
        case nil: "released"
        }
    }
}
