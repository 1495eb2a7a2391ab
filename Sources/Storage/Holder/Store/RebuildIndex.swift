import QuloudCore
import QuloudCrypto

package enum RebuildError: Error, Sendable, Equatable {
    /// None of the blobs opens under this node's keys: they are another node's.
    case foreignBlobs
    /// Most blobs could not be read: that is the disk, and not they.
    case unreadable(Int)
}

/// Brings every blob that the index does not know into it. What is in the index already is
/// left alone, so that a rebuild that was interrupted goes on when it is run again.
package struct RebuildIndex: Sendable {
    private let context: HolderContext
    private let adoption: AdoptBlobs

    /// Names compared in one step. A store on disk lists a whole directory for each.
    private static let stretch = 16_384

    private static let unreadableMax = 64
    /// One or two blobs that do not open are damaged; when none of so many does, the key is wrong.
    private static let foreignMin = 4

    /// - Parameter trustsTables: see `AdoptBlobs`.
    package init(_ context: HolderContext, trustsTables: Bool = false) {
        self.context = context
        adoption = AdoptBlobs(context, trustsTables: trustsTables)
    }

    /// - Parameters:
    ///   - progress: told after each step what was found so far, and which share of the store lies behind.
    ///   - gone: gets the packs that the index knows and the store lacks, wholly or in part.
    package func run(
        progress: @Sendable (Adoption, Double) -> Void = { _, _ in }, gone: (([PackID]) async throws -> Void)? = nil
    ) async throws -> Adoption {
        var sum = Adoption()
        var position: PackID?
        var looked = 0
        repeat {
            try Task.checkCancellation()
            let stretch = try await StoreStretch(after: position, limit: Self.stretch, in: context)
            if position == nil, stretch.known == 0 { try await refuseForeign(stretch.orphans.prefix(16)) }
            looked += stretch.known
            // Packs that are written whole are small, and a bucket takes long to answer for each.
            let width = context.blobs.appends ? 1 : 8
            for start in stride(from: 0, to: stretch.orphans.count, by: width) {
                try Task.checkCancellation()
                let packs = stretch.orphans[start...].prefix(width)
                sum += try await adopt(packs)
                looked += packs.count
                guard sum.unreadable <= Self.unreadableMax || sum.unreadable * 2 < looked else {
                    throw RebuildError.unreadable(sum.unreadable)
                }
                progress(sum, Self.share(before: packs.last))
            }
            try await gone?(stretch.gone + stretch.shortened)
            position = stretch.end
            progress(sum, Self.share(before: position))
        } while position != nil
        return sum
    }

    private func adopt(_ packs: ArraySlice<PackID>) async throws -> Adoption {
        if packs.count == 1, let pack = packs.first { return try await adoption.adopt(pack) }
        return try await withThrowingTaskGroup(of: Adoption.self) { group in
            for pack in packs { group.addTask { try await adoption.adopt(pack) } }
            return try await group.reduce(into: Adoption()) { $0 += $1 }
        }
    }

    /// Names are random, and thus spread evenly.
    private static func share(before name: PackID?) -> Double {
        name?.value.bytes.first.map { Double($0) / 256 } ?? 1
    }

    private func refuseForeign(_ sample: ArraySlice<PackID>) async throws {
        var headers = 0
        for pack in sample {
            guard let survey = try? await PackSurvey(pack, in: context.blobs, by: context.keys),
                case .foreign(let count) = survey.content
            else { return }
            headers += max(count, 1)
        }
        if headers >= Self.foreignMin { throw RebuildError.foreignBlobs }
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
