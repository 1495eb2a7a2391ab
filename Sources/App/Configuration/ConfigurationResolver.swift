/// The text of a configuration file.
package struct ConfigurationFile: Sendable {
    /// As the user knows it; for messages.
    package let name: String
    /// Absolute; relative paths in the file start here.
    package let directory: String
    /// What it holds.
    package let bytes: [UInt8]

    /// A file that has been read already.
    package init(name: String, directory: String, bytes: [UInt8]) {
        self.name = name
        self.directory = directory
        self.bytes = bytes
    }
}

/// A value given on the command line.
package struct ConfigurationOverride: Sendable, Equatable {
    /// `ConfigurationKey.path`
    package let key: String
    /// As it was typed.
    package let value: String
    /// The option it was given by, for messages: `--replicas`.
    package let flag: String

    /// Stands for `flag value` on the command line.
    package init(key: String, value: String, flag: String) {
        self.key = key
        self.value = value
        self.flag = flag
    }
}

extension Configuration {
    /// Puts a configuration together: command line over environment over file over defaults.
    ///
    /// - Parameters:
    ///   - environment: All variables; those of other programs are ignored.
    ///   - paths: What "~" and relative paths mean. Relative paths of the file start at its folder, all others at the
    ///     working directory.
    /// - Throws: Everything that is wrong, in the order of file, environment, command line, and then what does not fit
    ///   together.
    package static func resolve(
        file: ConfigurationFile? = nil, environment: [String: String] = [:], overrides: [ConfigurationOverride] = [],
        paths: ConfigurationPaths, retired: [RetiredKey] = RetiredKey.all
    ) throws(ConfigurationError) -> Configuration {
        var resolver = ConfigurationResolver(paths: paths, retired: retired)
        if let file { resolver.read(file) }
        resolver.read(environment)
        resolver.read(overrides)
        return try resolver.finish()
    }
}

/// Collects values and problems.
private struct ConfigurationResolver {
    let paths: ConfigurationPaths
    let retired: [RetiredKey]
    var configuration = Configuration()
    var origins: [String: ConfigurationProblem.Origin] = [:]
    var problems: [ConfigurationProblem] = []
    /// For each key of the file, the name under which it was found.
    var namesInFile: [String: String] = [:]

    private static let spellings = ConfigurationKey.all.flatMap { key in key.spellings.map { (typed: $0, key: key) } }

    init(paths: ConfigurationPaths, retired: [RetiredKey]) {
        (self.paths, self.retired) = (paths, retired)
        configuration.node.dataDirectory = paths.defaultDataDirectory
    }

    // MARK: - Sources

    mutating func read(_ file: ConfigurationFile) {
        let entries: [TOMLEntry]
        do {
            entries = try TOMLDocument.entries(of: file.bytes)
        } catch {
            let place = error.column > 0 ? " (column \(error.column))" : ""
            let cause = error.cause(in: file.bytes)
            report(
                .file(path: file.name, line: error.line),
                "not valid TOML: \(cause ?? error.message + place + error.advice)")
            return
        }
        var skipped: Set<String> = []
        for entry in entries {
            if readList(entry, of: file) || readHours(entry, of: file) { continue }
            let dots = entry.path.indices.filter { entry.path[$0] == "." }
            // What lies within something that was read or refused as a whole is not looked at again.
            guard !dots.contains(where: { skipped.contains(String(entry.path[..<$0])) }) else { continue }
            let origin = ConfigurationProblem.Origin.file(path: file.name, line: entry.line)
            if let key = retired.first(where: { $0.path == entry.path }) {
                configuration.warnings.append(ConfigurationProblem(origin: origin, message: key.warning))
                skipped.insert(entry.path)
            } else if let complaint = complaint(about: entry) {
                report(origin, complaint)
                skipped.insert(entry.path)
            } else if let (typed, key) = Self.spellings.first(where: { $0.typed.path == entry.path }) {
                requireOneName(typed, of: key.path, at: origin)
                warn(of: entry.value, for: typed, at: origin)
                store(key, as: typed, from: origin, directory: file.directory) { () throws(ValueProblem) in
                    try key.value(of: entry.value)
                }
                skipped.insert(entry.path)
            }
        }
    }

    /// TOML refuses a key that stands twice, but cannot know that two names mean one key.
    private mutating func requireOneName(
        _ typed: ConfigurationKey, of place: String, at origin: ConfigurationProblem.Origin
    ) {
        guard let other = namesInFile.updateValue(typed.title, forKey: place) else { return }
        report(origin, "\(typed.title): is the same key as \(other); remove one of them")
    }

    /// Rates by hours: `up = { "08:00-18:00" = "2 Mbit/s" }` is the same as `up = ["08:00-18:00 2 Mbit/s"]`.
    private mutating func readHours(_ entry: TOMLEntry, of file: ConfigurationFile) -> Bool {
        let rates = ConfigurationKey.all.filter { if case .rates = $0.kind { true } else { false } }
        if entry.value == .table, rates.contains(where: { $0.path == entry.path }) { return true }
        guard let key = rates.first(where: { entry.path.hasPrefix($0.path + ".") }) else { return false }
        let hours = entry.path.dropFirst(key.path.count + 1).filter { $0 != "\"" }
        let known = key.read(configuration)
        warn(of: entry.value, for: key, at: .file(path: file.name, line: entry.line))
        store(key, from: .file(path: file.name, line: entry.line), directory: file.directory) {
            () throws(ValueProblem) in
            guard case .string(let rate) = entry.value else { return try key.value(of: entry.value) }
            guard case .list(let more) = try key.value(of: hours == "else" ? rate : "\(hours) \(rate)"),
                case .list(let before) = known
            else { return .list([]) }
            return .list(before + more)
        }
        return true
    }

    /// What belongs to a section in double brackets: `backup[0]`, then `backup[0].name` and the like.
    private mutating func readList(_ entry: TOMLEntry, of file: ConfigurationFile) -> Bool {
        let origin = ConfigurationProblem.Origin.file(path: file.name, line: entry.line)
        if let list = ConfigurationList.named(entry.path) {
            if case .array = entry.value { return true }
            report(origin, "\(list.section): start each entry with [[\(list.section)]], in double brackets")
            return true
        }
        let found = ConfigurationList.all.first {
            entry.path.hasPrefix("\($0.section)[") || entry.path.hasPrefix("\($0.section).")
        }
        // Elsewhere the array itself is refused.
        let place = entry.path.firstIndex { $0 == "[" || $0 == "\"" }
        if let place, entry.path[place] == "[", found == nil { return true }
        guard let list = found else { return false }
        guard let end = entry.path.firstIndex(of: "]") else { return true }
        let rest = String(entry.path[entry.path.index(after: end)...].dropFirst())
        if rest.contains("[") { return true }
        if rest.isEmpty {
            origins["\(list.section)[\(list.append(&configuration))]"] = origin
        } else if let key = list.keys.first(where: { $0.spellings.contains { $0.name == rest } }) {
            let typed = key.name == rest ? key : key.shown
            requireOneName(typed, of: entry.path[...end] + key.name, at: origin)
            warn(of: entry.value, for: typed, at: origin)
            store(key, as: typed, of: list, from: origin, directory: file.directory) { () throws(ValueProblem) in
                try key.value(of: entry.value)
            }
        } else if let example = list.tables[rest] {
            if entry.value != .table {
                report(origin, "[[\(list.section)]] \(rest): must be a table, such as \(example)")
            }
        } else {
            let nearest = Suggestion.nearest(to: rest, among: list.keys.map(\.shown.name))
            report(
                origin, "[[\(list.section)]] \(rest): unknown key" + (nearest.map { "; did you mean \"\($0)\"?" } ?? "")
            )
        }
        return true
    }

    mutating func read(_ environment: [String: String]) {
        let prefixes = ConfigurationKey.sections.map { "QULOUD_\($0.name.uppercased())_" }
        for (name, value) in environment.sorted(by: { $0.key < $1.key }) {
            if let (typed, key) = Self.spellings.first(where: { $0.typed.environmentName == name }) {
                if let other = key.variable(in: environment), other != name {
                    report(.environment(name: name), "is the same variable as \(other); remove one of them")
                }
                warn(of: .string(value), for: typed, at: .environment(name: name))
                store(key, from: .environment(name: name), directory: paths.workingDirectory) {
                    () throws(ValueProblem) in
                    try key.value(of: value)
                }
            } else if let key = retired.first(where: { $0.environmentName == name }) {
                configuration.warnings.append(
                    ConfigurationProblem(origin: .environment(name: name), message: key.warning))
            } else if prefixes.contains(where: { name.hasPrefix($0) }) {
                let nearest = Suggestion.nearest(to: name, among: Self.spellings.map(\.typed.environmentName))
                report(.environment(name: name), "unknown variable" + (nearest.map { "; did you mean \($0)?" } ?? ""))
            }
        }
    }

    mutating func read(_ overrides: [ConfigurationOverride]) {
        for override in overrides {
            guard let key = ConfigurationKey.named(override.key) else {
                report(.flag(name: override.flag), "\(override.key): unknown key")
                continue
            }
            store(key, from: .flag(name: override.flag), directory: paths.workingDirectory) { () throws(ValueProblem) in
                try key.value(of: override.value)
            }
        }
    }

    // MARK: - Values

    /// - Parameter typed: the key under the name that the file gives it, for messages.
    private mutating func store(
        _ key: ConfigurationKey, as typed: ConfigurationKey? = nil, of list: ConfigurationList? = nil,
        from origin: ConfigurationProblem.Origin,
        directory: String, _ value: () throws(ValueProblem) -> ConfigurationValue
    ) {
        origins[key.path] = origin
        do throws(ValueProblem) {
            var value = try value()
            // It would read as "nowhere", and mean "everywhere".
            if key.path == "backup.to", value == .list([]) {
                throw ValueProblem("is empty; name a store or \"@members\", or remove the key to back up everywhere")
            }
            if case .path = key.kind, case .text(let text) = value {
                value = .text(paths.absolute(text, from: directory))
            }
            if case .paths = key.kind, case .list(let list) = value {
                value = .list(list.map { paths.absolute($0, from: directory) })
            }
            guard let list else { return key.write(&configuration, value) }
            list.change(&configuration) { key.write(&$0, value) }
        } catch {
            // A single option says its own name; a file or a variable needs the key's.
            if case .file = origin {
                report(origin, "\((typed ?? key).title): \(error.message)")
            } else {
                report(origin, error.message)
            }
        }
    }

    private mutating func warn(of value: TOMLValue, for key: ConfigurationKey, at origin: ConfigurationProblem.Origin) {
        configuration.warnings += key.doubts(about: value).map {
            ConfigurationProblem(origin: origin, message: "\(key.title): \($0)")
        }
    }

    private mutating func report(_ origin: ConfigurationProblem.Origin, _ message: String) {
        problems.append(ConfigurationProblem(origin: origin, message: message))
    }

    // MARK: - Unknown keys

    /// What is wrong with the place of an entry, whatever its value.
    private func complaint(about entry: TOMLEntry) -> String? {
        let parts = entry.path.split(separator: ".", maxSplits: 1).map(String.init)
        let isSection = Self.spellings.contains { $0.typed.section == parts[0] }
        guard parts.count == 2 else {
            if isSection {
                return entry.value == .table ? nil : "[\(parts[0])] is a section; put its header on a separate line"
            }
            return entry.value == .table ? unknownSection(parts[0]) : unknownKey(parts[0])
        }
        guard isSection else { return unknownSection(parts[0]) }
        let names = Self.spellings.filter { $0.typed.section == parts[0] }.map(\.typed.name)
        guard !names.contains(parts[1]) else { return nil }
        if let nearest = Suggestion.nearest(to: parts[1], among: names) {
            return "[\(parts[0])] \(parts[1]): unknown key; did you mean \"\(nearest)\"?"
        }
        return unknownKey(parts[1], title: "[\(parts[0])] \(parts[1])")
    }

    /// An unknown key that may belong to another section.
    private func unknownKey(_ name: String, title: String? = nil) -> String {
        if title == nil, let list = Suggestion.nearest(to: name, among: ConfigurationList.all.map(\.section)) {
            return "\(name): unknown key; did you mean [[\(list)]]?"
        }
        let nearest = Suggestion.nearest(to: name, among: Self.spellings.map(\.typed.name))
        let owner = Self.spellings.first { $0.typed.name == nearest }?.key.shown
        return "\(title ?? name): unknown key" + (owner.map { "; did you mean \($0.title)?" } ?? "")
    }

    private func unknownSection(_ name: String) -> String {
        let lists = ConfigurationList.all.map(\.section)
        let nearest = Suggestion.nearest(to: name, among: ConfigurationKey.shownSections.map(\.name) + lists)
        let title = nearest.map { lists.contains($0) ? "[[\($0)]]" : "[\($0)]" }
        return "[\(name)]: unknown section" + (title.map { "; did you mean \($0)?" } ?? "")
    }

    // MARK: - The whole

    consuming func finish() throws(ConfigurationError) -> Configuration {
        if configuration.node.dataDirectory.isEmpty {
            report(origins["node.data_dir"] ?? .standard, "[node] data_dir: must not be empty")
        }
        // What does not fit together is worth saying only of values that are right by themselves.
        if problems.isEmpty {
            for complaint in ConfigurationRules.complaints(about: configuration) {
                report(origins[complaint.key] ?? .standard, complaint.message)
            }
        }
        guard problems.isEmpty else { throw ConfigurationError(problems: problems) }
        if configuration.holder.blobDirectory.isEmpty {
            configuration.holder.blobDirectory = paths.absolute("blobs", from: configuration.node.dataDirectory)
        }
        return configuration
    }
}
