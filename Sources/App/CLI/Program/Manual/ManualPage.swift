import QuloudConfiguration
import QuloudPresentation

/// A page for man(1).
struct ManualPage: Sendable, Equatable {
    /// As it is installed: `quloud-backup.1`.
    var file: String
    var text: String

    /// All there are: the program, its commands, and the configuration.
    static var all: [ManualPage] { [program, configuration] + CommandDefinition.all.map(command) }

    private static func command(_ definition: CommandDefinition) -> ManualPage {
        let name = "quloud-\(definition.name)"
        var roff = page(name, 1, definition.summary)
        let page = definition.page
        roff.section("Synopsis")
        roff.lines(page.usage)
        var isDescribed = false
        for section in page.sections {
            if section.title.isEmpty {
                if !isDescribed { roff.section("Description") } else { roff.section("Notes") }
                isDescribed = true
            } else {
                roff.section(section.title)
            }
            roff.blocks(section.blocks)
        }
        addGlobalOptions(to: &roff)
        roff.section("See also")
        roff.paragraph("quloud(1), quloud-config(5)")
        return ManualPage(file: "\(name).1", text: roff.text)
    }

    private static var program: ManualPage {
        var roff = page("quloud", 1, "back up to other people's machines without trusting them")
        roff.section("Synopsis")
        roff.lines(["quloud COMMAND [arguments] [options]"])
        roff.section("Description")
        roff.paragraph(HelpCommand.description)
        roff.section("Commands")
        for definition in CommandDefinition.all { roff.item("quloud-\(definition.name)(1)", definition.summary) }
        addGlobalOptions(to: &roff)
        roff.section("Exit status")
        for status in ExitStatus.all { roff.item(String(status.code), "\(status.meaning): \(status.details)") }
        roff.section("Environment")
        roff.item("QULOUD_CONFIG", "The configuration file to use if --config is not given.")
        roff.item(
            "QULOUD_SECTION_KEY",
            "Overrides a configuration key. For example, QULOUD_OWNER_REPLICAS overrides replicas in [owner].")
        roff.section("Files")
        roff.item("/etc/quloud/node.toml, ~/.config/quloud/node.toml", "The configuration file; see quloud-config(5).")
        roff.item(
            "/var/lib/quloud, ~/.local/share/quloud",
            "The data directory: keys, databases, and the chunks stored for members.")
        roff.section("Examples")
        roff.lines(HelpCommand.examples)
        return ManualPage(file: "quloud.1", text: roff.text)
    }

    private static var configuration: ManualPage {
        var roff = page("quloud-config", 5, "configuration file of a Quloud node")
        roff.section("Description")
        roff.paragraph(ConfigurationTemplate.introduction)
        for section in ConfigurationKey.shownSections {
            roff.section("[\(section.name)]")
            roff.paragraph(section.documentation)
            for key in section.keys { add(key, to: &roff) }
        }
        for list in ConfigurationList.all {
            roff.section("[[\(list.section)]]")
            roff.paragraph(list.documentation)
            for key in list.keys { add(key.shown, to: &roff) }
        }
        roff.section("See also")
        roff.paragraph("quloud(1), quloud-reload(1)")
        return ManualPage(file: "quloud-config.5", text: roff.text)
    }

    private static func add(_ key: ConfigurationKey, to roff: inout Roff) {
        roff.item("\(key.name) = \(key.text(key.defaultValue))", key.documentation)
    }

    private static func page(_ name: String, _ section: Int, _ summary: String) -> Roff {
        var roff = Roff(title: name, section: section, version: VersionCommand.version)
        roff.section("Name")
        roff.title(name, summary)
        return roff
    }

    private static func addGlobalOptions(to roff: inout Roff) {
        for section in HelpPage(HelpCommand.globalOptions).sections {
            roff.section(section.title)
            roff.blocks(section.blocks)
        }
    }
}
