import QuloudCore
import QuloudHolder
import QuloudMembership
import QuloudSystem

/// `quloud holdings unlock`: lets a member free space here without waiting for its deletion lock and the trash.
package struct UnlockRequest: Operation {
    package static let name = "unlock-member"
    package static let fabricNeed = FabricNeed.never

    /// Its name, or the beginning of its id.
    package var member: String

    package init(_ member: String) { self.member = member }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> UnlockReport {
        let context = try node.requiredHolder().context
        let deleted = try await OverrideTerms(context, member: try await node.tag(of: member)).unlock()
        return UnlockReport(
            member: member, deletedChunks: deleted,
            until: context.time.now.advanced(by: OverrideTerms.unlockedFor).milliseconds)
    }
}

package struct UnlockReport: Codable, Sendable, Equatable {
    package var member: String
    /// Chunks that were deleted from the trash.
    package var deletedChunks: Int
    package var until: Int64
}

extension NodeServices {
    /// The tag of a member that has chunks here.
    func tag(of member: String) async throws -> [UInt8] {
        let context = try requiredHolder().context
        let named = friends.node(called: member).map(context.keys.memberTag)
        let found = try await MemberHoldings.all(in: context).filter { one in
            named.map { $0 == one.tag } ?? (member.count >= 4 && one.id.hasPrefix(member.lowercased()))
        }
        guard let one = found.first, found.count == 1 else {
            throw Failure(
                .notFound,
                found.isEmpty
                    ? "this node stores nothing for \(member)" : "\(member) matches the ids of several members",
                hint: "run `quloud holdings` to list the members that store data here")
        }
        return one.tag
    }
}
