import QuloudCore
import QuloudOwner
import QuloudServices

/// `quloud vault index`: makes the texts of a vault searchable on this machine.
package struct IndexVaultRequest: Operation {
    package static let name = "index-vault"
    package static let fabricNeed = FabricNeed.ifIncomplete

    package var vault: String
    package init(_ vault: String) { self.vault = vault }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> TextIndexReport {
        let owner = try node.owner()
        let epochs = try await owner.context.vaults.all().epochs(of: vault)
        guard !epochs.isEmpty else { throw VaultError.unknown(vault) }
        let newest = try await owner.context.catalog.snapshots().filter { epochs.contains($0.manifest.epoch) }
            .newestOfEach
        let index = try await node.extensions.required(SearchExtension.self).openTexts(vault)
        do {
            let report = try await update(index, to: newest, owner)
            try await index.close()
            return report
        } catch {
            try? await index.close()
            throw error
        }
    }

    private func update(
        _ index: any TextIndex, to snapshots: [Snapshot], _ owner: OwnerService
    ) async throws -> TextIndexReport {
        let known = try await index.contents()
        var report = TextIndexReport(vault: vault)
        var there: Set<String> = []
        for snapshot in snapshots {
            var last: TreePath?
            while true {
                let page = try await owner.browser.entries(
                    of: .base, in: snapshot, isDeep: true, after: last, limit: 1000)
                for entry in page where entry.kind == .file && entry.original == nil {
                    let (path, attributes, size) = (entry.path, entry.attributes, entry.size)
                    guard size <= TextParts.fileMax else { continue }
                    let name = RawText(bytes: snapshot.base + [UInt8(ascii: "/")] + path.bytes).text
                    guard TextParts.isText(name) else { continue }
                    let content = Self.content(size, attributes)
                    there.insert(name)
                    report.files += 1
                    guard known[name] != content else { continue }
                    let bytes = try await owner.browser.read(path, in: snapshot, at: 0, count: Int(size))
                    try await index.put(TextParts.passages(of: bytes), of: name, content: content)
                    report.read += 1
                }
                guard page.count == 1000, let next = page.last?.path else { break }
                last = next
            }
        }
        for name in known.keys where !there.contains(name) {
            try await index.put([], of: name, content: "")
            report.removed += 1
        }
        return report
    }

    /// By size and time, as backups see whether a file changed.
    private static func content(_ size: Int64, _ attributes: EntryAttributes) -> String {
        "\(size) \(attributes.modifiedSeconds).\(attributes.modifiedNanoseconds)"
    }
}
