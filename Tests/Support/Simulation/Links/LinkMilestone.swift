/// The situations that worlds with links count.
enum LinkMilestone: String, CaseIterable {
    case links = "world with links"
    case olderNode = "links: node of a version without them"
    case behindNAT = "links: node behind NAT"
    case supplied = "links: chunk taken from the owner"
    case chained = "links: chunk taken from another holder"
    case sentToRelay = "links: holder sent to the relay"
    case retrieved = "links: retrieval answered"
    case challenged = "links: challenge answered"
    case auditedWithoutBroker = "links: audited without the broker"
    case holderUnasked = "links: holder not asked without the broker"
    case restoredWithoutBroker = "links: restored without the broker"
    case restartedWithoutBroker = "links: owner restarted and linked without the broker"
    case removedWhileLinked = "links: linked member removed"

    /// Those that a run of `green-is-true` has to reach.
    static let green: [LinkMilestone] = [
        .links, .olderNode, .behindNAT, .supplied, .chained, .retrieved, .auditedWithoutBroker, .holderUnasked,
        .restoredWithoutBroker,
    ]
}

enum LinkFault: String, CaseIterable, Sendable {
    case broken = "link broken"
    case stalled = "link stalled"
    case oneWay = "link works in one direction"
    case moved = "address changed"
    case powerCut = "links left dead by a power cut"
    case dropped = "frame dropped"
    case doubled = "frame doubled"
    case delayed = "frame delayed"
    case wrongBytes = "frame with wrong bytes"
    case wrongDirections = "frame with wrong directions"
    case wrongAddress = "frame with a wrong address"
    case forged = "frame forged"
    case replayed = "frame replayed"
    case chainWithheld = "holder in a chain never delivers"
    case chainCorrupted = "holder in a chain delivers wrong bytes"
    case brokerAway = "broker away during an audit and a restore"
}
