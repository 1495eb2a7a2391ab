import QuloudServices

extension EstimateReport {
    package var text: String {
        "would back up \(HumanText.count(files, "file")) (\(HumanText.bytes(Int(bytes)))) and read "
            + "\(HumanText.number(changedFiles)) new or changed (\(HumanText.bytes(Int(changedBytes))))"
    }
}
