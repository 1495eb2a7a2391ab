import QuloudCore
import QuloudFiles

/// Changes single values of a configuration file, or adds to it, and nothing else of it.
enum ConfigurationEdit {
    static func set(_ overrides: [ConfigurationOverride], in file: String) throws {
        var lines = String(decoding: try SmallFile.read(file, sizeMax: 4 << 20), as: UTF8.self)
            .split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
        for override in overrides {
            guard let key = ConfigurationKey.named(override.key) else { continue }
            let value = try key.value(of: override.value)
            set("\(key.name) = \(key.text(value))", of: key, in: &lines)
        }
        try write(lines.joined(separator: "\n"), to: file)
    }

    /// Sets values, and adds tables behind everything else.
    /// - Throws: what is wrong with the configuration as it would be then; nothing is written.
    static func set(
        _ values: [(key: ConfigurationKey, value: ConfigurationValue)], appending tables: String, in file: String,
        paths: ConfigurationPaths
    ) throws {
        guard !values.isEmpty || !tables.isEmpty else { return }
        var lines = String(decoding: try SmallFile.read(file, sizeMax: 4 << 20), as: UTF8.self)
            .split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
        for (key, value) in values { set("\(key.name) = \(key.text(value))", of: key, in: &lines) }
        try write(lines.joined(separator: "\n") + tables, to: file, ifValidWith: paths)
    }

    /// Adds a `[[backup]]` behind everything else.
    /// - Throws: what is wrong with the configuration as it would be then; nothing is written.
    static func add(
        _ set: [(name: String, value: ConfigurationValue)], to file: String, paths: ConfigurationPaths
    ) throws {
        var text = String(decoding: try SmallFile.read(file, sizeMax: 4 << 20), as: UTF8.self)
        if !text.hasSuffix("\n") { text += "\n" }
        text += "\n[[\(ConfigurationKey.backup)]]\n"
        for (name, value) in set {
            guard let key = ConfigurationKey.backupKeys.first(where: { $0.name == name }) else { continue }
            text += "\(name) = \(key.text(value))\n"
        }
        try write(text, to: file, ifValidWith: paths)
    }

    private static func write(_ text: String, to file: String, ifValidWith paths: ConfigurationPaths) throws {
        let folder = String(file[..<(file.lastIndex(of: "/") ?? file.startIndex)])
        _ = try Configuration.resolve(
            file: ConfigurationFile(name: file, directory: folder.isEmpty ? "/" : folder, bytes: Array(text.utf8)),
            paths: paths)
        try write(text, to: file)
    }

    private static func write(_ text: String, to file: String) throws(Failure) {
        do {
            try AtomicFile.write(Array(text.utf8), to: Array(file.utf8), permissions: 0o644, replacing: true)
        } catch {
            throw Failure(.failed, "cannot write \(file): \(error)", hint: "check the disk and the file's ownership")
        }
    }

    /// In the place of the key's line, of the one that shows its default, or below the section's name.
    private static func set(_ text: String, of key: ConfigurationKey, in lines: inout [String]) {
        var section = ""
        var (shown, header) = (Int?.none, Int?.none)
        for (index, line) in lines.enumerated() {
            let plain = line.filter { $0 != " " && $0 != "\t" }
            if plain.hasPrefix("[") {
                section = String(plain.drop { $0 == "[" }.prefix { $0 != "]" })
                if section == key.section { header = index }
            }
            guard section == key.section else { continue }
            if plain.hasPrefix("\(key.name)=") {
                lines[index] = text
                return
            }
            if plain.hasPrefix("#\(key.name)=") { shown = index }
        }
        if let shown {
            lines[shown] = text
        } else if let header {
            lines.insert(text, at: header + 1)
        } else {
            lines += ["[\(key.section)]", text, ""]
        }
    }
}
