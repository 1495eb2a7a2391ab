import QuloudCore
import QuloudServices

extension RestoreRemainder {
    func finding(of set: String) -> Finding {
        let named = paths.prefix(3).map { SafeText.line($0.text) }
        let cause = reason.isEmpty ? "" : " (\(SafeText.line(reason)))"
        let first = named.prefix(1).map { $0 + cause } + named.dropFirst()
        let list = first.isEmpty ? "" : "\(count > first.count ? ", such as" : ":") \(Wording.enumeration(first))"
        let effect = needsOverwrite ? ", which replaces files that differ" : ""
        return Finding(
            .attention, .paused, of: set,
            "scheduled backups of \(set) have been on hold since the recovery, because its restore left out "
                + HumanText.count(count, "file or folder", "files or folders") + list,
            hint: "to restore the rest, run `\(command)`\(effect); "
                + "to go on without it, run `quloud backup \(Wording.argument(set))`")
    }
}
