/// What a member of a fabric may do.
package enum MemberRole: String, Sendable, Codable, CaseIterable {
    /// Has its own chunks kept.
    case own
    /// Keeps chunks for others.
    case hold
    /// Makes holders prove what they keep for somebody who asked it to.
    case audit
    /// Signs what others showed it.
    case witness

    /// Of friends.
    package static let usual: Set<MemberRole> = [.own, .hold]
}

extension MemberRole {
    /// As they are written: one bit for each, in the order of the cases.
    static func bits(_ roles: Set<MemberRole>) -> UInt8 {
        allCases.enumerated().reduce(0) { $0 | (roles.contains($1.element) ? 1 << $1.offset : 0) }
    }

    static func roles(in bits: UInt8) -> Set<MemberRole> {
        Set(allCases.enumerated().filter { bits & (1 << $0.offset) != 0 }.map(\.element))
    }
}
