import QuloudCore
import QuloudServices

extension ExportReport {
    package func text(folder: RawText) -> String {
        guard chunks > 0 else {
            return missing > 0
                ? "nothing was written to the disk"
                : "nothing to export: every chunk has enough replicas; raise [owner] replicas for one more"
        }
        var lines = ["the disk holds \(HumanText.count(chunks, "chunk", "chunks")) (\(HumanText.bytes(Int(bytes))))"]
        if chunksBelowQuorum > 0 {
            let count = HumanText.count(chunksBelowQuorum, "chunk needs", "chunks need")
            lines.append("\(count) more replicas, which the running node will upload")
        }
        lines.append("next, take the disk to the other machine and run: quloud import \(Wording.argument("\(folder)"))")
        return lines.joined(separator: "\n")
    }

    /// An export makes one copy, so a backup that only lacks further copies is no failure of it.
    package var shortfall: Failure? {
        guard missing == 0 else {
            return Failure(
                .partly, "\(HumanText.count(missing, "chunk", "chunks")) could not be written to the disk",
                hint: "free some space on the disk and export again; `quloud repair` lists files with no replica left")
        }
        return backups.first { $0.problems > 0 || $0.commands.contains(where: \.hasFailed) }?.shortfall
    }
}
