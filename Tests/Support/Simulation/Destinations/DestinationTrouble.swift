import QuloudOwner

/// What is wrong with a destination: a row of the conformance table.
enum DestinationTrouble: Equatable, Sendable {
    /// What a store keeps. Its index is on the owner's machine.
    enum File: String, CaseIterable, Sendable {
        case marker, key, head, pack, index
        case keyCopy = "key-copy"
        case headList = "head-list"
        case packList = "pack-list"
    }

    /// The steps of connecting to a peer, and then those of opening a store.
    enum Stage: String, CaseIterable, Sendable {
        case dial, greeting, announcement, head
        case hostList = "host-list"
        case marker, key, index, listing
        case writeCheck = "write-check"
    }

    case state(DestinationState)
    /// A peer's process runs, and its disk hangs.
    case hungVolume
    /// Every call takes seconds, and succeeds.
    case crawling
    case unreadable(File)
    case slow(Stage)

    static let all: [DestinationTrouble] =
        DestinationState.allCases.map(Self.state) + [.hungVolume, .crawling]
        + File.allCases.map(Self.unreadable) + Stage.allCases.map(Self.slow)

    var name: String {
        switch self {
        case .state(.readOnly): "read-only"
        case .state(let state): "\(state)"
        case .hungVolume: "hung-volume"
        case .crawling: "crawling"
        case .unreadable(let file): "unreadable-\(file.rawValue)"
        case .slow(let stage): "slow-\(stage.rawValue)"
        }
    }

    /// The owner's process starts after the trouble, because it only shows while a destination is opened.
    var precedesStart: Bool {
        switch self {
        case .unreadable, .slow: true
        case .state, .hungVolume, .crawling: false
        }
    }

    func impossibility(at route: DestinationCase.Route) -> String? {
        switch self {
        case .state, .crawling, .unreadable(.pack), .slow(.head): nil
        case .hungVolume: route.isStore ? "a store has no process of its own, so this is `unresponsive`" : nil
        case .unreadable: route.isStore ? nil : "a peer reads only packs for an owner; its index has the rest"
        case .slow(.dial), .slow(.greeting): route == .linkedMember ? nil : "it has no link"
        case .slow(.announcement): route.isStore ? "a store is configured, and does not announce itself" : nil
        case .slow(.hostList): route == .stranger ? nil : "only strangers are listed by a host"
        case .slow(.marker), .slow(.key), .slow(.index), .slow(.listing), .slow(.writeCheck):
            route.isStore ? nil : "a peer opens its own store"
        }
    }
}
