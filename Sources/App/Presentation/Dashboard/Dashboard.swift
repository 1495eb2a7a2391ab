import QuloudCore
import QuloudServices

/// What `quloud status --watch` shows: the same findings and work as elsewhere, in as much room as there is.
package struct Dashboard: Sendable {
    package enum Tone: Sendable, Equatable { case plain, title, good, attention, loss, faint }
    package struct Line: Sendable, Equatable {
        package var tone: Tone
        package var text: String
        package init(_ tone: Tone, _ text: String) { (self.tone, self.text) = (tone, text) }
    }
    private let report: StatusReport
    private let events: [JournalEvent]
    private let time: TimeText

    /// - Parameters:
    ///   - report: examined.
    ///   - events: the newest first.
    package init(_ report: StatusReport, _ events: [JournalEvent], _ time: TimeText) {
        (self.report, self.events, self.time) = (report, events, time)
    }

    /// At most `height` lines of at most `width` characters. What matters more comes first, and the rest gets what is left.
    package func lines(width: Int, height: Int) -> [Line] {
        let footer = Line(.faint, Self.cut("\(time.date(time.now))  Ctrl-C to quit", to: width))
        var lines: [Line] = []
        for part in [headline(width), findings(width), work(width), sets(width), holders(width), happenings(width)] {
            // A title alone says nothing.
            let room = height - 1 - lines.count - (lines.isEmpty ? 0 : 1)
            guard !part.isEmpty, room >= min(part.count, 2) else { continue }
            if !lines.isEmpty { lines.append(Line(.plain, "")) }
            lines += part.prefix(room)
        }
        return Array(lines.prefix(max(0, height - 1))) + (height > 0 ? [footer] : [])
    }

    private func headline(_ width: Int) -> [Line] {
        Self.wrapped(report.verdict, width).map { Line(Self.tone(report.findings.worst), $0) }
    }

    /// The headline tells one of them already, but not what to do.
    private func findings(_ width: Int) -> [Line] {
        report.findings.flatMap { finding -> [Line] in
            let hint = finding.hint.isEmpty ? [] : Self.wrapped("  " + finding.hint, width).map { Line(.faint, $0) }
            if SafeText.line(finding.text) == report.verdict { return hint }
            return Self.wrapped("• " + finding.text, width).map { Line(Self.tone(finding.severity, else: .plain), $0) }
                + hint
        }
    }

    private func work(_ width: Int) -> [Line] {
        let work = report.owner?.work ?? []
        return title("In progress", width, work.flatMap { Self.wrapped("  " + $0.line, width) })
    }

    private func sets(_ width: Int) -> [Line] {
        guard let owner = report.owner, !owner.sets.isEmpty else { return [] }
        var table = Table([("set", .left), ("last", .left), ("next", .left), ("snapshots", .right)])
        for set in owner.sets {
            let next =
                set.isRunning ? "running" : set.nextAt.map { $0 <= time.now ? "due now" : time.relative($0) } ?? "–"
            table.add([set.name, time.shortAgo(set.lastAt), next, HumanText.number(set.snapshots)])
        }
        return rows(of: table, width)
    }

    private func holders(_ width: Int) -> [Line] {
        guard let owner = report.owner, !owner.holders.isEmpty else { return [] }
        let links = report.machine.links
        var table = Table([
            ("holder", .left), ("last seen", .left), ("oldest proof", .left), ("size", .right),
            (links == nil ? "" : "path", .left),
        ])
        for holder in owner.holders {
            let path: String = links?.peer(holder.node)?.pathText ?? ""
            table.add([
                holder.name ?? (holder.label.isEmpty ? shortID(holder.node) : holder.label),
                time.shortAgo(holder.lastSeen),
                time.shortAgo(holder.valid > 0 ? holder.oldestProof : nil), HumanText.bytes(Int(holder.sealedBytes)),
                path,
            ])
        }
        return rows(of: table, width)
    }

    private func happenings(_ width: Int) -> [Line] {
        let lines = events.map { Self.cut("  \(time.date($0.time).suffix(5))  \(SafeText.line($0.line))", to: width) }
        return title("Recent events", width, lines)
    }

    private func title(_ title: String, _ width: Int, _ lines: [String]) -> [Line] {
        lines.isEmpty ? [] : [Line(.title, Self.cut(title, to: width))] + lines.map { Line(.plain, $0) }
    }

    private func rows(of table: Table, _ width: Int) -> [Line] {
        table.text.split(separator: "\n").enumerated().map { index, row in
            Line(index == 0 ? .title : .plain, Self.cut(String(row), to: width))
        }
    }

    private static func tone(_ severity: Finding.Severity, else calm: Tone = .good) -> Tone {
        switch severity {
        case .good, .note: calm
        case .attention: .attention
        case .loss: .loss
        }
    }

    private static func cut(_ text: String, to width: Int) -> String {
        text.count <= width ? text : String(text.prefix(max(0, width - 1))) + (width > 0 ? "…" : "")
    }

    /// At spaces where it can; further lines as far in as the first.
    static func wrapped(_ text: String, _ width: Int) -> [String] {
        let text = SafeText.line(text)
        let indent = String(repeating: " ", count: text.prefix { $0 == " " || $0 == "•" }.count)
        var lines: [String] = []
        var line = ""
        for word in text.dropFirst(indent.count).split(separator: " ") {
            let start = lines.isEmpty ? String(text.prefix(indent.count)) : indent
            if line.isEmpty {
                line = start + word
            } else if line.count + 1 + word.count <= width {
                line += " " + word
            } else {
                lines.append(cut(line, to: width))
                line = indent + word
            }
        }
        return line.isEmpty ? lines : lines + [cut(line, to: width)]
    }
}
