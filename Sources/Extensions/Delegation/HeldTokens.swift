import QuloudCore
import Synchronization

/// The repair tokens that this node holds for other owners, with their lists.
final class HeldTokens: Sendable {
    private let records: RepairRecords
    private let cached = Mutex<[RepairTokenID: HeldToken]?>(nil)
    /// The page of each list that last found no room.
    private let refused = Mutex<[RepairTokenID: UInt64]>([:])
    /// Tokens whose owners have asked for sections, and so can handle more marks than fit into one message.
    private let sectioned = Mutex<Set<RepairTokenID>>([])
    /// Held for each change.
    private let turn = AsyncLock()

    private static let index = "held"
    /// An owner has two while it replaces one.
    private static let (countMax, perOwnerMax) = (64, 2)
    /// About what an entry takes on disk.
    private static let entrySize: Int64 = 300

    init(_ records: RepairRecords) { self.records = records }

    func isListRefused(_ id: RepairTokenID) -> Bool { refused.withLock { $0[id] != nil } }

    /// Oldest first.
    func all() async throws -> [HeldToken] {
        try await loaded().values.sorted { ($0.token.terms.issued, $0.token.id) < ($1.token.terms.issued, $1.token.id) }
    }

    func held(_ id: RepairTokenID) async throws -> HeldToken? { try await loaded()[id] }

    /// A page that cannot be read is taken off the list, so that the owner sends it again.
    func page(_ number: UInt64, of id: RepairTokenID) async throws -> RepairPage? {
        try await locked {
            guard var held = try await held(id), held.marks[number] != nil else { return nil }
            do {
                if let page = try await read(number, of: id) { return page }
                throw Failure(.failed, "the file repair/\(Self.name(number, id)) in the data directory is missing")
            } catch let failure as Failure {
                held.marks[number] = nil
                try await save(held)
                throw failure
            }
        }
    }

    // MARK: For the owner

    func accept(_ token: RepairToken, head: [UInt8], bySection: Bool, now: Timestamp) async throws -> PageMarks {
        try await locked {
            if try await held(token.id) == nil { try await add(token, now: now) }
            var held = try await active(token.id)
            guard bySection || held.marks.count <= Limits.repairMarksMax else { throw RepairRefusal.noSpace }
            if bySection { sectioned.withLock { _ = $0.insert(token.id) } }
            held.heardAt = now
            if !head.isEmpty { held.head = head }
            try await save(held)
            return held.marks
        }
    }

    private func add(_ token: RepairToken, now: Timestamp) async throws {
        guard !token.isExpired(at: now) else { throw RepairRefusal.expired }
        let own = try await all().filter { $0.token.owner == token.owner }
        let spare = own.filter { $0.end != nil } + own.filter { $0.end == nil }.dropLast(Self.perOwnerMax - 1)
        for old in spare { try await remove(old) }
        let ids = try await all().map(\.token.id)
        guard ids.count < Self.countMax else { throw RepairRefusal.noSpace }
        try await writeIndex(ids + [token.id])
        try await save(HeldToken(token, heardAt: now))
    }

    /// - Parameter bytesMax: for the whole list.
    func write(_ page: RepairPage, seen: UInt64, of id: RepairTokenID, bytesMax: Int64) async throws {
        try await locked {
            let held = try await active(id)
            let old = held.marks[page.number]
            // A pass has changed the page since the owner looked. The owner learns of that first.
            guard (old?.digest ?? 0) == seen else { throw RepairRefusal.unavailable }
            let growth = page.entries.count - (old?.count ?? 0)
            guard growth <= 0 || Int64(held.entries + growth) * Self.entrySize <= bytesMax else {
                refused.withLock { $0[id] = page.number }
                throw RepairRefusal.overQuota
            }
            refused.withLock { if $0[id] == page.number || growth > 0 { $0[id] = nil } }
            let isReportable = held.marks.count < Limits.repairMarksMax || sectioned.withLock { $0.contains(id) }
            guard old != nil || isReportable && held.marks.hasRoom(for: page.number) else {
                throw RepairRefusal.noSpace
            }
            try await keep(page, hasNews: page.mark.hasNews, in: held)
        }
    }

    // MARK: For the delegate

    /// Records the findings of a pass. If the owner has replaced the page meanwhile, it gets the new copies.
    func record(_ found: RepairPage, from read: RepairPage, of id: RepairTokenID) async throws {
        try await locked {
            guard let held = try await held(id), var page = try await self.read(found.number, of: id) else { return }
            guard page != read else { return try await keep(found, hasNews: true, in: held) }
            let added = Dictionary(found.entries.map { ($0.permit.chunk, $0.added) }, uniquingKeysWith: { $1 })
            for (index, entry) in page.entries.enumerated() {
                let new = added[entry.permit.chunk, default: []].filter { !entry.places.contains($0) }
                page.entries[index].added = Array((entry.added + new).prefix(RepairPage.holdersMax))
            }
            try await keep(page, hasNews: true, in: held)
        }
    }

    func change(_ id: RepairTokenID, _ change: (inout HeldToken) -> Void) async throws {
        try await locked {
            guard let old = try await held(id) else { return }
            var new = old
            change(&new)
            if new != old { try await save(new) }
        }
    }

    /// Deletes the list. The token stays, so that status can say why it ended.
    func end(_ id: RepairTokenID, as reason: RepairRefusal) async throws {
        try await locked {
            guard var held = try await held(id) else { return }
            try await removePages(of: held)
            (held.end, held.marks, held.silences, held.head) = (reason, PageMarks(), [:], [])
            try await save(held)
        }
    }

    func forget(_ id: RepairTokenID) async throws {
        try await locked { if let held = try await held(id) { try await remove(held) } }
    }

    // MARK: Records

    private func active(_ id: RepairTokenID) async throws -> HeldToken {
        guard let held = try await held(id) else { throw RepairRefusal.unavailable }
        if let end = held.end { throw end }
        return held
    }

    private func keep(_ page: RepairPage, hasNews: Bool, in old: HeldToken) async throws {
        var (held, mark) = (old, page.mark)
        mark.hasNews = hasNews
        held.marks[page.number] = page.entries.isEmpty ? nil : mark
        let name = Self.name(page.number, held.token.id)
        guard !page.entries.isEmpty else {
            try await save(held)
            return try await records.remove(name)
        }

        for node in Set(page.entries.flatMap(\.places)).subtracting(held.silences.keys) {
            held.silences.updateValue(nil, forKey: node)
        }
        guard held.silences.count <= 2 * Roster.membersMax else { throw RepairRefusal.noSpace }
        try await records.write(name) { writer in
            page.write(to: &writer)
            page.writeRecipes(to: &writer)
        }
        try await save(held)
    }

    private func remove(_ held: HeldToken) async throws {
        try await removePages(of: held)
        for section in held.savedSections { try await records.remove(Self.name(section: section, held.token.id)) }
        try await records.remove(Self.name(held.token.id))
        sectioned.withLock { _ = $0.remove(held.token.id) }
        cached.withLock { $0?[held.token.id] = nil }
        try await writeIndex(all().map(\.token.id))
    }

    private func removePages(of held: HeldToken) async throws {
        for mark in held.marks.all { try await records.remove(Self.name(mark.number, held.token.id)) }
    }

    private func read(_ number: UInt64, of id: RepairTokenID) async throws -> RepairPage? {
        try await records.read(Self.name(number, id)) { reader in
            var page = try RepairPage(from: &reader)
            if reader.remaining > 0 { try page.readRecipes(from: &reader) }
            return page
        }
    }

    /// Writes only the sections that have changed.
    private func save(_ changed: HeldToken) async throws {
        let id = changed.token.id
        let before = try await held(id)
        let saved = Set(before?.savedSections ?? [])
        var held = changed
        held.savedSections = held.marks.sections.keys.sorted()
        for section in held.savedSections {
            let marks = held.marks.sections[section, default: []]
            guard !saved.contains(section) || marks != before?.marks.sections[section] else { continue }
            try await records.write(Self.name(section: section, id)) { $0.put(counted: marks) { $1.write(to: &$0) } }
        }
        try await records.write(Self.name(id), held.write)
        cached.withLock { [held] in $0?[id] = held }
        for section in saved.subtracting(held.savedSections) {
            try await records.remove(Self.name(section: section, id))
        }
    }

    /// The owner sends the pages of a section again if its record is gone.
    private func load(_ id: RepairTokenID) async throws -> HeldToken? {
        guard var held = try await records.read(Self.name(id), HeldToken.init(from:)) else { return nil }
        for section in held.savedSections {
            let marks = try await records.read(Self.name(section: section, id)) {
                try $0.counted(RepairPage.Mark.init(from:))
            }
            held.marks.replace(section: section, with: marks ?? [])
        }
        return held
    }

    private func writeIndex(_ ids: [RepairTokenID]) async throws {
        try await records.write(Self.index) { $0.put(counted: ids) { $0.put($1) } }
    }

    private func loaded() async throws -> [RepairTokenID: HeldToken] {
        if let known = cached.withLock({ $0 }) { return known }
        var read: [RepairTokenID: HeldToken] = [:]
        let ids = try await records.read(Self.index) { try $0.counted { try $0.id(RepairTokenID.self) } }
        for id in ids ?? [] { read[id] = try await load(id) }
        return cached.withLock { cached in
            cached = cached ?? read
            return cached ?? read
        }
    }

    private func locked<Value>(_ body: () async throws -> Value) async throws -> Value {
        try await turn.lock()
        defer { turn.unlock() }
        return try await body()
    }

    private static func name(_ id: RepairTokenID) -> String { "held-\(id)" }
    private static func name(_ number: UInt64, _ id: RepairTokenID) -> String { "held-\(id)-\(number)" }

    private static func name(section: UInt64, _ id: RepairTokenID) -> String { "held-\(id)-marks-\(section)" }
}
