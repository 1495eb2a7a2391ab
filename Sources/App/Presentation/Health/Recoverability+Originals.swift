import QuloudCore
import QuloudServices

extension Recoverability.Item {
    /// Objects, uploaded databases and tables are not files of this machine, so a repair cannot read them again.
    var hasNoOriginal: Bool {
        [Snapshot.objectsFolder, Snapshot.uploadsFolder, Snapshot.tablesFolder].contains { name.hasPrefix($0) }
    }

    static let storeAgain = "this machine has no original of objects, uploaded databases or tables: store them again"
}

extension OwnerStatus {
    var lossHint: String {
        let lost = (recoverability?.backups ?? []).filter { $0.lostBytes > 0 && $0.kind != .vault }
        let repair =
            "run `quloud repair` to upload it again from the original files; the command lists any files that it cannot repair"
        guard lost.contains(where: \.hasNoOriginal) else { return repair }
        guard lost.allSatisfy(\.hasNoOriginal) else { return "\(repair); \(Recoverability.Item.storeAgain)" }
        return "\(Recoverability.Item.storeAgain); `quloud repair` lists them, and with --accept-losses ends this alarm"
    }
}
