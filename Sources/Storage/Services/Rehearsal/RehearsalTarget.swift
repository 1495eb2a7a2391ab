import QuloudCore

/// What one rehearsal recovers from: an own store alone, or all holders together.
enum RehearsalTarget: Sendable, Equatable {
    case store(OwnStore)
    case holders

    /// As users name it.
    var name: String { store?.name ?? RehearsalStatus.holders }
    /// Names its record.
    var subject: String { store?.id.description ?? RehearsalStatus.holders }

    var store: OwnStore? { if case .store(let store) = self { store } else { nil } }
}
