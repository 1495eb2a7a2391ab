import QuloudCore
import QuloudServices

extension ConfigurationEdit {
    /// The set that this edit changes or adds, as it is afterwards. An edit keeps its place, whatever its new name.
    package func set(formerlyNamed name: String, _ paths: ConfigurationPaths) throws -> BackupSet {
        let sets = try after(paths).sets
        let index = try before(paths).backups.firstIndex { $0.name == name } ?? sets.count - 1
        guard sets.indices.contains(index) else { throw Failure(.notFound, "there is no backup set named \(name)") }
        return sets[index]
    }
}
