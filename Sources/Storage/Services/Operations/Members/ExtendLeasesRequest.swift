import QuloudCore
import QuloudHolder
import QuloudRuntime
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
                .usage,
                "a lease must be longer than zero and at most \(Limits.leaseMax.components.seconds / 86_400) days",
                hint: "choose a time in that range, and extend again before it ends")
        }
        let end = holder.context.time.now.advanced(by: .seconds(seconds))
        let chunks = try await OverrideTerms(holder.context, member: try await node.tag(of: member))
            .extendLeases(until: end)
        holder.logger.tell(
            .leasesExtended,
            "extended the leases on \(Wording.count(chunks, "chunk")) of \(member) to "
                + "\(DurationText.text(.seconds(seconds))) from now",
            [.friend: .string(member), .chunks: .integer(chunks), .until: .integer(Int(end.milliseconds))])
        return ExtensionReport(member: member, chunks: chunks, until: end.milliseconds)
    }
}

package struct ExtensionReport: Codable, Sendable, Equatable {
    package var member: String
    /// Chunks whose leases were extended.
    package var chunks: Int
    package var until: Int64
}
