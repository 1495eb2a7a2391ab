import QuloudCore
import QuloudCrypto

/// The bundles that small files are being collected in: one for each lifespan, so that a bundle's files die together.
actor BundleBuilder {
    enum Lifespan: Int, CaseIterable { case long, short }

    private struct Bundle {
        var bytes: [UInt8] = []
        var source: [SourcePart] = []
        let slot = ChunkSlot()
    }

    private let rule: BundleRule
    private let stage: SealingStage
    /// By the raw value of their lifespan.
    private var bundles = Lifespan.allCases.map { _ in Bundle() }
    private static let filesMax = 4096

    init(rule: BundleRule, stage: SealingStage) {
        self.rule = rule
        self.stage = stage
    }

    /// Adds a file and says where in the bundle it lies.
    /// - Parameter digest: `SHA256.tree` of the content.
    func add(_ content: [UInt8], digest: Bytes32, path: SystemPath, lifespan: Lifespan) async throws -> PendingSegment {
        let isFull = bundles[lifespan.rawValue].source.count >= Self.filesMax
        if isFull || rule.overflows(size: bundles[lifespan.rawValue].bytes.count, adding: content.count) {
            try await close(lifespan)
        }
        let offset = bundles[lifespan.rawValue].bytes.count
        let segment = PendingSegment(
            fileOffset: 0, length: content.count, slot: bundles[lifespan.rawValue].slot, chunkOffset: offset,
            digest: digest)
        bundles[lifespan.rawValue].bytes += content
        bundles[lifespan.rawValue].source.append(SourcePart(path: path, offset: 0, length: content.count))
        let isLast = content.withUnsafeBytes { rule.ends(size: offset + content.count, with: $0) }
        if isLast { try await close(lifespan) }
        return segment
    }

    /// Hands over the bundles that have anything in them.
    func close() async throws {
        for lifespan in Lifespan.allCases { try await close(lifespan) }
    }

    private func close(_ lifespan: Lifespan) async throws {
        let full = bundles[lifespan.rawValue]
        guard !full.bytes.isEmpty else { return }
        bundles[lifespan.rawValue] = Bundle()
        try await stage.submit(full.bytes[...], source: full.source, purpose: .data, into: full.slot)
    }
}
