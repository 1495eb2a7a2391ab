import QuloudOwner

/// What a trouble may do to operations, and the words that tell it. Each list of words holds alternatives.
struct DestinationExpectation: Sendable {
    enum Harm: Sendable {
        /// Every operation succeeds.
        case none
        /// It takes nothing new. Everything else succeeds.
        case writes
        /// An operation that needs the damaged file fails, and the others may succeed.
        case some
        /// Nothing can be read or written.
        case all
    }

    var harm: Harm
    var cause: [String] = []
    /// What the hint has to ask for. The world ends the trouble by doing that.
    var remedy: [String] = []
    /// Causes that would mislead.
    var untrue: [String] = []
    var isNameKnown = true

    private static let silence = ["unresponsive", "not respond", "not answer", "no answer", "stopped responding"]
    private static let absence = ["unplugged", "offline"]

    init(_ harm: Harm, cause: [String] = [], remedy: [String] = [], untrue: [String] = []) {
        self.harm = harm
        self.cause = cause
        self.remedy = remedy
        self.untrue = untrue
    }

    init(_ cell: DestinationCase) {
        self = Self(of: cell.trouble, at: cell.route)
        // An answer to a challenge has no room for the error number.
        if cell.trouble == .unreadable(.pack), cell.job == .audit { cause.append("could not read") }
        // A repair leaves a store for the members before the store's deadline, when it is still only busy.
        if cell.trouble == .state(.unresponsive), cell.job == .repair, cell.company == .besideMember {
            cause.append("slow to respond")
        }
        guard cell.job == .recovery else { return }
        // A new machine knows neither who held the data, nor on which file system a store was.
        if cell.route == .disk, cell.trouble == .state(.emptied) { self = Self(.all, cause: ["unplugged"]) }
        if !cell.route.isStore, [.state(.away), .state(.unresponsive), .state(.refused)].contains(cell.trouble) {
            cause.append("no holder answered")
            isNameKnown = false
        }
    }

    private init(of trouble: DestinationTrouble, at route: DestinationCase.Route) {
        switch trouble {
        case .state(let state): self = route.isStore ? Self.ofStore(state, route) : Self.ofPeer(state, route)
        case .hungVolume: self.init(.all, cause: Self.silence + ["offline", "unusable"])
        // Each key file stands in for the other.
        case .crawling, .slow, .unreadable(.key), .unreadable(.keyCopy): self.init(.none)
        case .unreadable where route.isStore: self.init(.some, cause: ["input/output error"], untrue: Self.absence)
        case .unreadable: self.init(.some, cause: ["unusable", "cannot read", "could not read"])
        }
    }

    private static func ofStore(_ state: DestinationState, _ route: DestinationCase.Route) -> Self {
        let isDisk = route == .disk
        return switch state {
        case .ready, .busy: Self(.none)
        case .away where isDisk: Self(.all, cause: ["unplugged"], remedy: ["plug"])
        case .away: Self(.all, cause: ["could not connect"], remedy: ["network"], untrue: ["unplugged"])
        case .unresponsive: Self(.all, cause: silence, remedy: ["check", "mount"], untrue: ["is unplugged"])
        case .full: Self(.writes, cause: ["full"], remedy: ["free", "quota", "make room"], untrue: absence)
        case .readOnly where isDisk: Self(.writes, cause: ["read-only"], remedy: ["read-write"], untrue: absence)
        case .readOnly: Self(.writes, cause: ["read-only", "403"], remedy: ["permissions"], untrue: absence)
        case .emptied: Self(.all, cause: ["emptied", "no longer contains"], remedy: ["add"], untrue: absence)
        case .refused where isDisk: Self(.all, cause: ["permission denied"], untrue: absence)
        case .refused: Self(.all, cause: ["403"], remedy: ["key"], untrue: absence)
        }
    }

    /// From outside, a frozen process looks like one that is switched off.
    private static func ofPeer(_ state: DestinationState, _ route: DestinationCase.Route) -> Self {
        switch state {
        case .ready, .busy: Self(.none)
        case .away, .unresponsive: Self(.all, cause: silence + ["offline"], remedy: ["switched on", "online"])
        case .full: Self(.writes, cause: ["full"], remedy: ["space", "disk", "add"], untrue: absence)
        case .readOnly: Self(.writes, cause: ["read-only"], remedy: ["quloud status"], untrue: absence)
        case .emptied: Self(.all, cause: ["unusable"], remedy: ["quloud status"], untrue: absence)
        case .refused where route == .stranger: Self(.all, cause: ["refus", "reject"])
        case .refused: Self(.all, cause: ["protocol", "incompatible"], remedy: ["upgrade"])
        }
    }

    /// Whether the operation has to end without an error; nil if either is right.
    func succeeds(_ job: DestinationCase.Job, isAlone: Bool) -> Bool? {
        switch harm {
        case .none: true
        case .writes where !job.addsReplicas: true
        case .some: !isAlone && job == .restore ? true : nil
        case .writes, .all:
            // A prune is done once the history has changed, and replicas are released later.
            if isAlone { job == .prune ? nil : false } else { job == .restore ? true : nil }
        }
    }
}
