import QuloudServices

/// Writes the example file with every key, and the short `node.toml` of a new node. Keys that keep their default are
/// commented out, so that a file made today follows better defaults later.
package enum ConfigurationTemplate {
    /// How to read and change it.
    package static let introduction =
        """
        The configuration of a Quloud node, in TOML. A line that starts with "#name =" shows a key and its default; \
        remove the "#" to change it. Sizes are written as "512 MiB", "200G" or "1.5 TB", and durations as \
        "90s", "15min", "12h" or "7 days". In paths, "~/" is the home folder, and relative paths start at this file's \
        folder. Environment variables such as QULOUD_OWNER_REPLICAS override this file. Do not put secrets here, only \
        the paths of the files that contain them.
        """

    private static let shortIntroduction = """
        The configuration of a Quloud node. Change it with `quloud config set`, `quloud sets add` and `quloud notify \
        add`, or edit it and run `quloud reload`. `quloud config example` explains every key.
        """
    /// The keys that most people decide on.
    private static let usualKeys: Set = [
        "node.label", "holder.capacity", "holder.blob_dir", "owner.replicas", "limits.up",
    ]

    /// Every key, with its meaning and default.
    package static func render() -> String {
        var lines = wrapped(introduction)
        for section in ConfigurationKey.shownSections {
            lines += [""] + wrapped(section.documentation) + ["[\(section.name)]"]
            for key in section.keys {
                lines += [""] + wrapped(key.documentation) + ["#\(key.name) = \(key.text(key.defaultValue))"]
            }
        }
        return (lines + ConfigurationList.all.flatMap(Self.lines)).joined(separator: "\n") + "\n"
    }

    /// - Parameter values: by the path of the shown key.
    private static func short(_ values: [String: ConfigurationValue]) -> String {
        var lines = wrapped(shortIntroduction)
        for section in ConfigurationKey.shownSections {
            let keys = section.keys.filter { values[$0.path] != nil || usualKeys.contains($0.path) }
            guard !keys.isEmpty else { continue }
            lines += ["", "[\(section.name)]"]
            for key in keys {
                let value = values[key.path]
                if value == nil { lines += wrapped(key.documentation.firstSentence) }
                lines.append("\(value == nil ? "#" : "")\(key.name) = \(key.text(value ?? key.defaultValue))")
            }
        }
        return lines.joined(separator: "\n") + "\n"
    }

    /// An example, to be uncommented.
    private static func lines(of list: ConfigurationList) -> [String] {
        var lines = [""] + wrapped(list.documentation) + ["#[[\(list.section)]]"]
        for key in list.keys {
            lines += [""] + wrapped(key.documentation)
            lines.append("#\(key.shown.name) = \(key.text(list.example[key.name] ?? key.defaultValue))")
        }
        return lines
    }

    /// The file of a new node: values given on the command line, with paths made absolute, and a few usual keys.
    package static func render(
        overriding overrides: [ConfigurationOverride], paths: ConfigurationPaths
    ) throws(ConfigurationError) -> String {
        var values: [String: ConfigurationValue] = [:]
        var problems: [ConfigurationProblem] = []
        for override in overrides {
            do throws(ValueProblem) {
                guard let key = ConfigurationKey.named(override.key) else { throw ValueProblem("unknown key") }
                var value = try key.value(of: override.value)
                if case .path = key.kind, case .text(let text) = value {
                    value = .text(paths.absolute(text, from: paths.workingDirectory))
                }
                values[key.shown.path] = value
            } catch {
                problems.append(ConfigurationProblem(origin: .flag(name: override.flag), message: error.message))
            }
        }
        guard problems.isEmpty else { throw ConfigurationError(problems: problems) }
        return short(values)
    }

    /// Comment lines of at most 100 characters.
    private static func wrapped(_ text: String) -> [String] {
        var lines: [String] = []
        var line = "#"
        for word in text.split(separator: " ") {
            if line.count + 1 + word.count > 100 {
                lines.append(line)
                line = "#"
            }
            line += " " + word
        }
        return lines + [line]
    }
}

extension String {
    fileprivate var firstSentence: String { firstRange(of: ". ").map { String(self[...$0.lowerBound]) } ?? self }
}

extension ConfigurationKey {
    /// The value as TOML.
    package func text(_ value: ConfigurationValue) -> String {
        switch (kind, value) {
        case (.bytes, .number(let bytes)): TOMLText.quote(ByteSize.text(bytes))
        case (.broker, .list(let list)) where list.count == 1: TOMLText.quote(list[0])
        case (_, .text(let text)): TOMLText.quote(text)
        case (_, .flag(let flag)): String(flag)
        case (_, .number(let number)): String(number)
        case (_, .duration(let duration)): TOMLText.quote(spelling(of: duration))
        case (_, .list(let list)): TOMLText.list(list)
        }
    }
}
