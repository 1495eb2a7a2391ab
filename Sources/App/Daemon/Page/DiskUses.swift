import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudPage
import QuloudSystem

/// What the node uses each mounted disk for, so that no proposal puts backups and their files on one disk.
struct DiskUses: Sendable {
    private let stores: [Configuration.Store]
    private let inventory = DiskInventory.read()
    /// Mount points.
    private let ofStores: Set<String>
    private let ofFiles: Set<String>

    /// Blocks. It follows no link, because a folder may be on a mount that hangs.
    init(_ configuration: Configuration) {
        stores = configuration.stores.filter(\.site.isDisk)
        // The place of an unplugged disk is a folder of the system's disk.
        let points = stores.map { Self.point(holding: $0.place) }.filter { $0 != "/" }
        ofStores = Set(points + DiskMount.installed.map(\.place))
        ofFiles = Set((configuration.backups.flatMap(\.paths) + [configuration.node.dataDirectory]).map(Self.point))
    }

    func describe(_ report: inout DiskReport) async {
        let path = report.path
        let point = await DataDirectory.files.run { Self.point(holding: path) }
        let devices = inventory.devices.filter { $0.mountPoints.contains(point) }
        let together = Set(devices.flatMap(inventory.neighbours).flatMap(\.mountPoints) + [point])
        // Asking a known store would wake its disk.
        report.store = stores.first { $0.place == path && DiskMount(place: path) != nil }?.id
        if report.store == nil { report.store = await Self.store(in: path) }
        report.hasOwnFiles = !together.isDisjoint(with: ofFiles)
        report.isForBackups = !report.isSystem && (report.store != nil || !together.isDisjoint(with: ofStores))
        if report.isForBackups { report.suitsFriends = false }
    }

    private static func store(in path: String) async -> String? {
        let medium = DiskMedium(path)
        defer { medium.close() }
        let id = try? await SystemTime().limit(MediumDeadline.busy) { try await medium.identity()?.description }
        return id ?? nil
    }

    private static func point(holding path: String) -> String {
        let folder = MountTable.mount(holding: Array(path.utf8))?.folder ?? []
        return folder.isEmpty ? "/" : String(decoding: folder, as: UTF8.self)
    }
}
