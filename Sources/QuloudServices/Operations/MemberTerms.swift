import QuloudCore
import QuloudSystem

/// `quloud holdings extend`: promises to store a member's chunks for longer, without its node asking.
package struct ExtendLeasesRequest: Operation {
    package static let name = "extend-leases"
    package static let fabricNeed = FabricNeed.never

    /// Its name, or the beginning of its id.
    package var member: String
    /// From now on; at most `Limits.leaseMax`.
    package var seconds: Double

    package init(of member: String, for span: Duration) { (self.member, seconds) = (member, span.inSeconds) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> ExtensionReport {
        let holder = try node.requiredHolder()
        guard seconds > 0, seconds <= Limits.leaseMax.inSeconds else {
            throw Failure(
                .usage, "a lease lasts at most \(Limits.leaseMax.components.seconds / 86_400) days",
                hint: "choose a shorter time, and extend again before it ends")
        }
        let end = holder.context.time.now.advanced(by: .seconds(seconds))
        let chunks = try await OverrideTerms(holder.context, member: try await node.tag(of: member))
            .extendLeases(until: end)
        holder.logger.tell(
            .leasesExtended, "extended the leases of \(member)",
            [.friend: .string(member), .chunks: .integer(chunks), .until: .integer(Int(end.milliseconds))])
        return ExtensionReport(member: member, chunks: chunks, until: end.milliseconds)
    }
}

package struct ExtensionReport: Codable, Sendable, Equatable {
    package var member: String
    /// Those whose leases would have ended earlier.
    package var chunks: Int
    package var until: Int64
}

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
    /// From the trash.
    package var deletedChunks: Int
    package var until: Int64
}

extension NodeServices {
    /// The tag of a member that has chunks here.
    fileprivate func tag(of member: String) async throws -> [UInt8] {
        let context = try requiredHolder().context
        let named = friends.node(called: member).map(context.keys.memberTag)
        let found = try await MemberHoldings.all(in: context).filter { one in
            named.map { $0 == one.tag } ?? (member.count >= 4 && one.id.hasPrefix(member.lowercased()))
        }
        guard let one = found.first, found.count == 1 else {
            throw Failure(
                .notFound,
                found.isEmpty ? "this node stores nothing for \(member)" : "several members' ids begin with \(member)",
                hint: "quloud holdings lists the members that have chunks here")
        }
        return one.tag
    }
}
