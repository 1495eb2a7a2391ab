import QuloudCore
import QuloudServices

/// What came of telling the trustees of one vault.
package struct TrustRound: Sendable {
    package private(set) var record: TrustRecord?
    package private(set) var entitlements: [Entitlement] = []
    package private(set) var answers: [DeedHeld] = []
    /// Former trustees that may have a part still.
    package internal(set) var untold: Set<NodeID> = []
    /// What trustees that did not answer this time said last.
    private var earlier: [DeedHeld] = []

    init(untold: Set<NodeID>) { self.untold = untold }

    init(_ state: TrustState, _ answers: [DeedHeld]) {
        (record, entitlements) = (state.record, state.entitlements)
        self.answers = answers.sorted { $0.node < $1.node }
    }

    /// They have the newest deed.
    package var informed: Set<NodeID> { Set(answers.filter { $0.outcome == .held }.map(\.node)) }

    /// Trustees that did not answer.
    var silent: Set<NodeID> { Set(record?.trustees ?? []).subtracting(answers.map(\.node)) }

    /// A request does not end because its trustee stops answering.
    mutating func remember(_ previous: TrustRound) {
        let unchanged = Set(entitlements.filter(previous.entitlements.contains).map(\.id))
        let silent = silent
        earlier = (previous.answers + previous.earlier).filter { silent.contains($0.node) }.map { answer in
            let cases = answer.cases.filter { unchanged.contains($0.entitlement) }
            return DeedHeld(node: answer.node, time: answer.time, outcome: answer.outcome, cases: cases)
        }
    }

    /// When each trustee gave its part in response to the open request.
    func parts(givenFor id: EntitlementID) -> [NodeID: Timestamp] {
        var parts: [NodeID: Timestamp] = [:]
        for answer in answers + earlier {
            guard let one = answer.cases.first(where: { $0.entitlement == id }), let asked = one.askedAt,
                let given = one.givenAt, given >= asked
            else { continue }
            parts[answer.node] = given
        }
        return parts
    }

    /// Somebody who came for the key, and by when it is given.
    package struct Request: Sendable, Equatable {
        package let entitlement: Entitlement
        package let vault: String
        /// Of the trustee who was asked first.
        package let askedAt: Timestamp
        /// When as many as are needed will give their parts, by what is known; `nil` while too few were asked.
        package let readyAt: Timestamp?
        /// Trustees that say that they have given their parts.
        package let given: Int
        package let needed: Int
    }

    package var requests: [Request] {
        guard let record else { return [] }
        return entitlements.compactMap { entitlement in
            // Each trustee speaks for itself, and once.
            let cases = (answers + earlier).compactMap {
                $0.cases.first { $0.entitlement == entitlement.id && $0.askedAt != nil }
            }
            let asked = cases.compactMap(\.askedAt).sorted()
            guard let first = asked.first else { return nil }
            let due = asked.map { $0.advanced(by: entitlement.delay) }
            return Request(
                entitlement: entitlement, vault: record.vault, askedAt: first,
                readyAt: due.count >= record.needed ? due[record.needed - 1] : nil,
                given: parts(givenFor: entitlement.id).count, needed: record.needed)
        }
    }
}

extension KeyRequestReport {
    package init(_ request: TrustRound.Request) {
        self.init(
            id: request.entitlement.id.hex, vault: request.vault, person: request.entitlement.name,
            askedAt: request.askedAt.milliseconds, readyAt: request.readyAt?.milliseconds, given: request.given,
            isOpen: request.given < request.needed)
    }
}
