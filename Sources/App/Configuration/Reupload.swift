import QuloudCore

/// Changes of the settings after which the next backup cannot reuse what is stored.
package enum Reupload {
    package static func warnings(from before: Configuration, to after: Configuration) -> [String] {
        var warnings: [String] = []
        for set in after.backups {
            guard let old = before.backups.first(where: { $0.name == set.name }), old.vault != set.vault else {
                continue
            }
            warnings.append(
                "vaults share no data, so the next backup of \(set.name) uploads what is in vault \(old.vault) again")
        }
        if before.owner.chunking != after.owner.chunking {
            warnings.append("with another chunking, each large file is uploaded in full when it next changes")
        }
        return warnings
    }
}
