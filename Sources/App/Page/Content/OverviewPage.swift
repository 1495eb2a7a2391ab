import QuloudPresentation
import QuloudServices

/// The page from top to bottom: what matters first. Each part stands by itself, so that a browser can put a new one in the place of the old.
struct OverviewPage {
    let report: OverviewReport
    let work: [WorkLine]
    /// The newest first.
    let events: [JournalEvent]
    let visitor: Visitor
    let time: TimeText

    /// - Parameter report: as the visitor may see it, examined.
    init(
        _ report: OverviewReport, _ work: [WorkLine], _ events: [JournalEvent] = [], for visitor: Visitor,
        _ time: TimeText
    ) {
        (self.report, self.work, self.events, self.visitor, self.time) = (report, work, events, visitor, time)
    }

    private var status: StatusReport { report.status }
    /// What is only worth knowing takes nothing from what is well.
    private var tone: String {
        status.findings.worst == .note ? Finding.Severity.good.tone : status.findings.worst.tone
    }

    var html: HTML {
        PageFrame.html(
            title: title, tone: tone, for: visitor,
            """
            <section id="now" class="\(tone)" aria-labelledby="headline">
            <h1 id="headline">\(status.headline(time))</h1>
            \(findings)\(actions)
            </section>
            \(sets)
            \(DatabasesPart(databases: report.databases, time: time).html)
            \(LogsPart(logs: report.logs, time: time).html)
            \(VaultsPart(vaults: report.vaults, requests: status.owner?.keyRequests ?? [], time: time).html)
            \(SharesPart(shares: report.shares, time: time).html)
            \(FriendsPart(friends: report.friends, holder: status.holder, links: status.machine.links, time: time).html)
            \(WorkPart(work: work).html)
            \(EventsPart(events: events, time: time).html)
            \(files)
            \(AgesPart(friends: report.friends).html)
            """)
    }

    /// For the row of tabs.
    private var title: String {
        switch status.findings.worst {
        case .good, .note: "All is well – Quloud"
        case .attention: "Needs attention – Quloud"
        case .loss: "Data loss – Quloud"
        }
    }

    private var findings: HTML? {
        let told = status.findings.filter { $0.severity > .good }
        guard !told.isEmpty else { return nil }
        let items = told.map { finding -> HTML in
            let hint: HTML? = finding.hint.isEmpty ? nil : "<p class=\"hint\">\(finding.hint.sentence.withCode)</p>"
            return """
                <li class="\(finding.severity.tone)"><span class="severity">\(finding.severity.title)</span>
                <div><p>\(finding.text.sentence.withCode)</p>\(hint)</div></li>
                """
        }
        return "<ul class=\"findings\">\(items)</ul>"
    }

    private var actions: HTML? {
        guard visitor == .letIn, let owner = status.owner else { return nil }
        let pause: HTML =
            owner.hold?.until == nil
            ? "<button data-do=\"pause\" data-seconds=\"7200\">Pause for 2 hours</button>"
            : "<button data-do=\"resume\">Resume</button>"
        return """
            <p class="actions"><button data-do="audit">Audit all copies</button> \(pause)</p>
            """
    }

    private var sets: HTML? {
        guard let owner = status.owner else { return nil }
        return SetsPart(owner: owner, visitor: visitor, time: time).html
    }

    private var files: HTML? {
        guard visitor == .letIn, status.owner != nil else { return nil }
        return """
            <section id="files" data-keep aria-labelledby="files-title"><h2 id="files-title">Files</h2>
            <div id="browser" data-from="/files"><p class="quiet">Loading…</p></div></section>
            """
    }
}

extension String {
    /// As messages are written, small and without an end, made a sentence. Commands stay as they are typed.
    var sentence: String {
        guard let last, !hasPrefix("quloud ") else { return self }
        // A name such as nats-server stays as it is.
        let isWord = prefix { $0 != " " }.allSatisfy(\.isLetter)
        return (isWord ? prefix(1).uppercased() : String(prefix(1))) + dropFirst()
            + (last.isLetter || last.isNumber || last == ")" || last == "`" ? "." : "")
    }

    /// Escaped, with the commands that a message puts between backticks marked as code.
    var withCode: HTML {
        let parts = split(separator: "`" as Character, omittingEmptySubsequences: false).map { String($0) }
        guard !parts.count.isMultiple(of: 2) else { return "\(self)" }
        let marked = parts.enumerated().map { index, part -> HTML in
            if index.isMultiple(of: 2) { return "\(part)" }
            return "<code>\(part)</code>"
        }
        return "\(marked)"
    }
}

extension Finding.Severity {
    /// Colours follow from it, and never say anything that words do not.
    var tone: String {
        switch self {
        case .good: "good"
        case .note: "note"
        case .attention: "attention"
        case .loss: "loss"
        }
    }

    var title: String {
        switch self {
        case .good: "Good"
        case .note: "Note"
        case .attention: "Attention"
        case .loss: "Loss"
        }
    }
}
