import QuloudCore
import QuloudOwner
import QuloudServices

/// A recovery sheet with room to write the phrase. It has no secret, so it may go to any printer.
package struct BlankSheet: Encodable, Sendable {
    /// A fact, and what its reader is to add by hand.
    package struct Line: Encodable, Sendable, Equatable {
        package var text: String
        /// The label of a blank; nil for none.
        package var blank: String?
    }

    package let host: String
    /// The names of the backup sets.
    package let sets: [String]
    /// Where the backups are.
    package let places: [Line]
    /// Whom to ask.
    package let contacts: [Line]
    /// The steps of a recovery in a browser; empty if it needs commands.
    package let steps: [String]
    /// The same with commands.
    package let commands: String

    private static let wordCount = 24
    private static let rule = String(repeating: "_", count: 40)
    private static let warning =
        "Once the phrase is on it, anyone who has this sheet can read all your backups. Keep it in a safe place, "
        + "away from the machine. Print a new one when a disk, a bucket or a member changes."

    package init(_ owner: OwnerStatus, host: String, instructions: RecoveryInstructions) {
        let members = owner.holders.filter { $0.sealedBytes > 0 && $0.isExportDisk != true }
        let (named, unnamed) = (members.filter(\.isAskable), members.filter { !$0.isAskable })
        var places = (owner.stores ?? []).filter { !$0.isReadOnly }.map(Self.line)
        places += named.map { Line(text: "with \(OwnerStatus.title(of: $0)), a member of the network") }
        if !unnamed.isEmpty { places.append(Line(text: "with \(HumanText.count(unnamed.count, "other holder"))")) }
        self.host = host
        self.places =
            places.isEmpty ? [Line(text: "nowhere yet: print this sheet again after the first backup")] : places
        sets = owner.sets.map(\.name)
        let keepers = named.map {
            Line(text: "\(OwnerStatus.title(of: $0)), to keep that machine running", blank: "Reach them at")
        }
        contacts = Self.contacts(for: instructions.route) + keepers
        steps = instructions.withoutLink.browserSteps
        commands = instructions.withoutLink.text
    }

    private static func line(_ store: StoreStatus) -> Line {
        guard let bucket = store.bucket else {
            let marks = [store.label.map { "label “\($0)”" }, store.uuid.map { "UUID \($0)" }].compactMap(\.self)
            var text = "\(store.name), a disk that was mounted on \(store.place)"
            if !marks.isEmpty { text += " (\(marks.joined(separator: ", ")))" }
            if store.needsOldPhrase { text += "; when this sheet was made, it still needed the OLD recovery phrase" }
            let wanted = store.uuid == nil ? "Its label and UUID (see `lsblk --fs`), and where it is kept:" : nil
            return Line(text: text, blank: wanted ?? "The disk is kept at")
        }
        guard store.kind == .bucket else {
            return Line(
                text: "\(store.name), the remote \(store.place)",
                blank: "Its server or provider, and where the login is kept:")
        }
        return Line(
            text: "\(store.name), the bucket \(store.place) at \(bucket.endpoint)",
            blank: "The provider's login is kept at")
    }

    private static func contacts(for route: RecoveryInstructions.Route) -> [Line] {
        let text: String
        switch route {
        case .member(let address, _): text = "the administrator of \(address), for a new invitation"
        case .stranger: text = "the host of the open network, for its LINK"
        case .broker: text = "the administrator of the broker, for its address and a login"
        case .host, .undecided: return []
        }
        return [Line(text: text, blank: "Reach them at")]
    }

    private func opening(_ date: String) -> String {
        "For the backups of \(host)\(sets.isEmpty ? "" : " (\(sets.joined(separator: ", ")))"), as of \(date)."
    }

    private var sections: [(title: String, lines: [Line])] {
        [("Where the backups are", places), ("Whom to ask", contacts)].filter { !$0.1.isEmpty }
    }

    package func text(on date: String) -> String {
        var parts = ["Quloud recovery sheet\n", "\(SafeText.line(opening(date)))\n\(Self.warning)\n"]
        let blanks = Array(repeating: String(repeating: "_", count: 12), count: Self.wordCount)
        parts.append("The recovery phrase, which `quloud key show` shows:\n" + RecoveryWordsText.grid(blanks))
        for (title, lines) in sections {
            let items = lines.map { line in
                "  - \(SafeText.line(line.text))\n" + (line.blank.map { "    \($0) \(Self.rule)\n" } ?? "")
            }
            parts.append("\(title):\n" + items.joined())
        }
        if !steps.isEmpty { parts.append("In a browser:\n" + steps.map { "  - \(SafeText.line($0))\n" }.joined()) }
        return (parts + ["With commands:\n" + commands]).joined(separator: "\n")
    }

    package func html(on date: String) -> String {
        func list(_ items: [String]) -> String { "<ul>" + items.map { "<li>\($0)</li>" }.joined() + "</ul>" }
        let blanks = String(repeating: "<li>\(String(repeating: "_", count: 12))</li>", count: Self.wordCount)
        var parts = [
            "<h1>Quloud recovery sheet</h1>", "<p>\(Paper.escaped(opening(date))) \(Self.warning)</p>",
            "<h2>The recovery phrase</h2>", "<ol>\(blanks)</ol>",
        ]
        for (title, lines) in sections {
            let items = lines.map { Paper.escaped($0.text) + ($0.blank.map { "<br>\($0) \(Self.rule)" } ?? "") }
            parts += ["<h2>\(title)</h2>", list(items)]
        }
        if !steps.isEmpty { parts += ["<h2>To recover in a browser</h2>", list(steps.map(Paper.escaped))] }
        parts.append("<h2>To recover with commands</h2>")
        parts.append("<pre style=\"white-space: pre-wrap; font-size: 9pt\">\(Paper.escaped(commands))</pre>")
        return Paper.document(title: "Quloud recovery sheet", parts.joined(separator: "\n"))
    }
}

extension OwnerStatus.Holder {
    /// A stranger has only a number.
    fileprivate var isAskable: Bool { name.map { !$0.hasPrefix(Strangers.namePrefix) } ?? !label.isEmpty }
}
