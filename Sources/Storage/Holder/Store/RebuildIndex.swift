import QuloudCore
import QuloudCrypto

package enum RebuildError: Error, Sendable, Equatable {
    /// None of the blobs opens under this node's keys: they are another node's.
    case foreignBlobs
    /// Most blobs could not be read: that is the disk, and not they.
    case unreadable(Int)
}

/// Brings every blob that the index does not know into it, after reading and checking it. What is in the index already is
/// left alone, so that a rebuild that was interrupted goes on when it is run again.
package struct RebuildIndex: Sendable {
    private let context: HolderContext

    /// Names compared in one step. A store on disk lists a whole directory for each.
    private static let stretch = 16_384
    /// Rows committed in one transaction.
    private static let step = 256
    private static let unreadableMax = 64
    /// One or two blobs that do not open are damaged; when none of so many does, the key is wrong.
    private static let foreignMin = 4

    package init(_ context: HolderContext) { self.context = context }

    /// - Parameter progress: told after each step what was found so far, and which share of the store lies behind.
    package func run(progress: @Sendable (Adoption, Double) -> Void = { _, _ in }) async throws -> Adoption {
        var sum = Adoption()
        var position: HoldingKey?
        var looked = 0
        repeat {
            try Task.checkCancellation()
            let stretch = try await context.stretch(after: position, limit: Self.stretch)
            if position == nil, stretch.known.isEmpty { try await refuseForeign(stretch.orphans.prefix(16)) }
            looked += stretch.known.count
            for start in stride(from: 0, to: stretch.orphans.count, by: Self.step) {
                try Task.checkCancellation()
                let orphans = Array(stretch.orphans[start...].prefix(Self.step))
                sum += try await context.adopt(orphans)
                looked += orphans.count
                guard sum.unreadable <= Self.unreadableMax || sum.unreadable * 2 < looked else {
                    throw RebuildError.unreadable(sum.unreadable)
                }
                progress(sum, Self.share(before: orphans.last))
            }
            position = stretch.end
            progress(sum, Self.share(before: position))
        } while position != nil
        return sum
    }

    /// Names are hashes, and thus spread evenly.
    private static func share(before name: HoldingKey?) -> Double {
        name?.value.bytes.first.map { Double($0) / 256 } ?? 1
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
