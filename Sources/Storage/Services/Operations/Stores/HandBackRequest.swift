import QuloudCore
import QuloudHolder

/// `quloud holdings export`: writes what this node stores for one member to a disk.
package struct HandBackRequest: Operation {
    package static let name = "hand-back"
    package static let fabricNeed = FabricNeed.never
    package var member: String
    /// Absolute, with the disk's holder in it already. Nil only checks that there is something to write.
    package var folder: RawText?

    package init(_ member: String, to folder: RawText?) { (self.member, self.folder) = (member, folder) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> HandBackReport {
        let holder = try node.requiredHolder().context
        let tag = try await node.tag(of: member)
        guard let folder else { return HandBackReport(member: member, chunks: 0, bytes: 0, damaged: 0, heads: 0) }
        let (disk, close) = try await node.openDisk(folder) { emit(OperationEvent($0)) }
        do {
            disk.holder.liveSettings.update { $0.reserveFreeBytes = 64 << 20 }
            try await refuseOthers(on: disk.holder, besides: tag, at: holder, in: folder)
            let saved = await node.savedHeads(holder.heads)
            let (taken, heads) = try await HandBack(from: holder, member: tag, to: disk.holder).run(heads: saved)
            let usage = try await disk.usage()
            await close()
            return HandBackReport(
                member: member, chunks: usage.chunks, bytes: usage.storedBytes, damaged: taken.damaged, heads: heads)
        } catch {
            await close()
            throw error
        }
    }

    /// The disk's key is in the clear, so it must not open a third party's chunks.
    private func refuseOthers(
        on disk: HolderContext, besides tag: [UInt8], at holder: HolderContext, in folder: RawText
    )
        async throws
    {
        let chunks = try await disk.index.someHoldings().map(\.chunk)
        let known = try await holder.index.holdings(of: chunks).values.joined()
        guard !chunks.isEmpty, known.isEmpty || known.contains(where: { $0.memberTag != tag }) else { return }
        throw Failure(.usage, "\(folder) already contains an export of other data", hint: "choose an empty folder")
    }
}

package struct HandBackReport: Codable, Sendable, Equatable {
    package var member: String
    /// On the disk now, including earlier runs.
    package var chunks: Int
    package var bytes: Int64
    /// Chunks that are damaged or missing here, and were left out.
    package var damaged: Int
    /// Catalog heads on the disk. `quloud recover --from` needs one.
    package var heads: Int
}
