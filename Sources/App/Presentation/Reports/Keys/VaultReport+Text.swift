import QuloudCore
import QuloudServices

extension [VaultReport] {
    package func text(_ time: TimeText) -> String {
        var table = Table([("vault", .left), ("keys since", .left), ("rotations", .right)])
        for vault in self {
            table.add([
                SafeText.line(vault.name), time.date(vault.begunAt), HumanText.number(vault.epochs - 1),
            ])
        }
        return table.text + filter { $0.needed > 0 }.map { $0.trust(time) }.joined()
    }
}

extension VaultReport {
    fileprivate func trust(_ time: TimeText) -> String {
        let names = trustees.map { SafeText.line($0.count == 64 ? "node \(shortID($0))" : $0) }.joined(separator: ", ")
        let readers = readers.isEmpty ? ["no readers are entitled to the key yet"] : readers.map { $0.line(time) }
        return "\n\(SafeText.line(name)): \(needed) of \(names) needed to open it\n"
            + readers.map { "  \($0)\n" }.joined()
    }
}

extension RotateReport {
    package var text: String {
        let new = "vault \(SafeText.line(vault)) has new keys: later backups will be encrypted with them"
        guard reseals else { return new }
        return new
            + "\nre-encrypted \(HumanText.count(chunks, "chunk")) of \(HumanText.count(snapshots, "snapshot"))"
            + (vault == KeyRing.usual ? " and any event logs in " : " in ")
            + "\(HumanText.duration(Duration(reported: seconds))); run `quloud prune` to release the old chunks"
            + (logsLeft.map {
                "\nsome events are still under the old keys, in \($0.count == 1 ? "log" : "logs") \($0.joined(separator: ", ")); "
                    + "check `quloud status`, then run this command again"
            } ?? "")
    }

    package var loss: Failure? {
        guard missingChunks > 0 else { return nil }
        return Failure(
            .loss,
            "\(HumanText.count(missingChunks, "chunk")) could not be re-encrypted: no destination returned a replica",
            hint:
                "\(Wording.connectAll) and run the command again; `quloud repair` lists the affected files")
    }
}
