import QuloudServices

extension EstimateReport {
    package var text: String {
        "a backup would save \(HumanText.count(files, "file")) with \(HumanText.bytes(Int(bytes))), and read "
            + "\(HumanText.count(changedFiles, "file")) with \(HumanText.bytes(Int(changedBytes))) of them"
    }
}
