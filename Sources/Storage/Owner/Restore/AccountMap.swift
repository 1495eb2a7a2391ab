import QuloudCore

/// The accounts of a snapshot that have other numbers on this machine.
package struct AccountMap: Sendable, Equatable {
    package struct Change: Sendable, Equatable {
        package let kind: AccountKind
        package let name: String
        package let saved: UInt32
        /// nil if this machine has no account of that name.
        package let local: UInt32?
        /// Who has the saved number here.
        package let takenBy: String?
    }

    package private(set) var changes: [Change] = []
    private var numbers: [AccountKind: [UInt32: UInt32]] = [:]

    package init() {}

    package init(_ annex: ManifestAnnex, in context: OwnerContext) async {
        guard let accounts = context.accounts else { return }
        for (kind, names) in [(AccountKind.user, annex.users), (.group, annex.groups)] where !names.isEmpty {
            let here = await accounts.names(of: Set(names.keys), kind)
            let moved = names.filter { here[$0.key] != $0.value }
            let local = await accounts.numbers(of: Set(moved.values), kind)
            for (saved, name) in moved.sorted(by: { $0.key < $1.key }) where local[name] != saved {
                guard local[name] != nil || here[saved] != nil else { continue }
                changes.append(Change(kind: kind, name: name, saved: saved, local: local[name], takenBy: here[saved]))
                numbers[kind, default: [:]][saved] = local[name]
            }
        }
    }

    package func apply(to attributes: EntryAttributes) -> EntryAttributes {
        numbers.isEmpty ? attributes : attributes.mappingAccounts { numbers[$1]?[$0] ?? $0 }
    }

    func apply(to records: [ManifestRecord]) -> [ManifestRecord] {
        numbers.isEmpty ? records : records.map { $0.mappingAccounts { numbers[$1]?[$0] ?? $0 } }
    }
}
