import QuloudServices

extension ReturnedFiles {
    package var lines: [String] {
        let back = restored.map { "  \($0.purpose): \($0.file)" }
        let missing = lacking.map { "  \($0.purpose), which \($0.reason); \($0.hint)" }
        return (back.isEmpty ? [] : ["files restored, which the settings now use:"] + back)
            + (missing.isEmpty ? [] : ["not restored:"] + missing)
    }
}
