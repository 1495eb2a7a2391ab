import QuloudCore

package enum RebuildError: Error, Sendable, Equatable {
    /// None of the blobs opens under this node's keys: they are another node's.
    case foreignBlobs
    /// Most blobs could not be read: that is the disk, and not they.
    case unreadable(Int)
}

/// Makes a lost index anew from the blobs, before anybody is served. Every blob is read and checked. What is in the index
/// already is left alone, so that a rebuild that was interrupted goes on when it is run again.
package struct RebuildIndex: Sendable {
    private let context: HolderContext

    /// Names looked at in one step, and rows committed in one transaction.
    private static let step = 256
    private static let unreadableMax = 64
    /// One or two blobs that do not open are damaged; when none of so many does, the key is wrong.
    private static let foreignMin = 4

    package init(_ context: HolderContext) { self.context = context }

    /// - Parameter progress: told after each step what was found so far.
    package func run(progress: @Sendable (Adoption) -> Void = { _ in }) async throws -> Adoption {
        var sum = Adoption()
        var position: HoldingKey?
        var looked = 0
        repeat {
            try Task.checkCancellation()
            let stretch = try await context.stretch(after: position, limit: Self.step)
            if position == nil, stretch.holdings.isEmpty { try await refuseForeign(stretch.orphans.prefix(16)) }
            sum += try await context.adopt(stretch.orphans)
            looked += stretch.count
            guard sum.unreadable <= Self.unreadableMax || sum.unreadable * 2 < looked else {
                throw RebuildError.unreadable(sum.unreadable)
            }
            progress(sum)
            position = stretch.end
        } while position != nil
        return sum
    }

    private func refuseForeign(_ sample: ArraySlice<HoldingKey>) async throws {
        guard sample.count >= Self.foreignMin else { return }
        for name in sample {
            guard case .foreign = await context.look(at: name) else { return }
        }
        throw RebuildError.foreignBlobs
    }
}

extension RebuildError: ExplainedError {
    package var failure: Failure {
        switch self {
        case .foreignBlobs:
            Failure(
                .wrongKey, "cannot rebuild the missing index: this node's key does not decrypt the blobs",
                hint: "restore the node.key that belongs to the blobs; nothing was changed")
        case .unreadable(let count):
            Failure(
                .failed, "cannot rebuild the index: \(Wording.count(count, "blob")) could not be read",
                hint: "check the disk; the node retries the rebuild by itself")
        }
    }
}
