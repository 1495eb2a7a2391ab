import QuloudCore

/// Edits that touch several keys of the backup sets.
extension ConfigurationEdit {
    /// The set's snapshots follow by its `former_names`.
    package mutating func renameSet(at index: Int, to name: String, _ paths: ConfigurationPaths) throws {
        let sets = try before(paths).backups
        let old = sets[index]
        guard name != old.name else { return }
        guard !sets.contains(where: { $0.name == name }) else {
            throw Failure(.usage, "a backup set named \(name) already exists", hint: "choose another name")
        }
        let key = try ConfigurationKey.find("name", among: ConfigurationKey.backupKeys)
        try set(key, at: index, to: key.toml(from: [name]) { $0 })
        try freeName(name, paths)
        try setList("former_names", at: index, to: old.formerNames.filter { $0 != name } + [old.name])
    }

    /// For a set that is to have this name: its snapshots must not go to a set that had the name before.
    package mutating func freeName(_ name: String, _ paths: ConfigurationPaths) throws {
        for (index, set) in try before(paths).backups.enumerated() where set.formerNames.contains(name) {
            try setList("former_names", at: index, to: set.formerNames.filter { $0 != name })
        }
    }

    /// Every set that names the store `old` names `new` too.
    package mutating func addDestination(_ new: String, beside old: String, _ paths: ConfigurationPaths) throws {
        for (index, set) in try before(paths).backups.enumerated() where set.to.contains(old) && !set.to.contains(new) {
            try setList("to", at: index, to: set.to + [new])
        }
    }

    /// Takes a store out of the sets that name it.
    /// - Throws: if it is the last destination of one, which would otherwise go everywhere.
    package mutating func removeDestination(_ name: String, _ paths: ConfigurationPaths) throws {
        let configuration = try before(paths)
        try configuration.requireOtherDestinations(besides: name)
        for (index, set) in configuration.backups.enumerated() where set.to.contains(name) {
            try setList("to", at: index, to: set.to.filter { $0 != name })
        }
    }

    private mutating func setList(_ name: String, at index: Int, to list: [String]) throws {
        let key = try ConfigurationKey.find(name, among: ConfigurationKey.backupKeys)
        try set(key, at: index, to: list.isEmpty ? nil : TOMLText.list(list))
    }
}

extension Configuration {
    package func requireOtherDestinations(besides store: String) throws(Failure) {
        let stranded = backups.filter { $0.to == [store] }.map(\.name)
        guard let first = stranded.first else { return }
        throw Failure(
            .usage, "store \(store) is the only destination of \(Wording.enumeration(stranded)); nothing was changed",
            hint: "run `quloud sets edit \(Wording.argument(first)) --to OTHER`, or remove the set first")
    }
}
