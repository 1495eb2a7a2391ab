import QuloudPresentation
import QuloudServices

/// Something that the node works at, or that somebody had it do.
struct WorkLine: Sendable, Equatable {
    var title: String
    /// How far it is, or what came of it.
    var text: String
    /// 0 to 1; nil when nobody can tell, or it has ended.
    var share: Double?
    var tone = "good"
    /// What to do about it.
    var hint = ""
    var isUnderWay = true
}

extension WorkLine {
    init(_ work: WorkReport) {
        let of = work.set.isEmpty ? "" : " \(work.set)"
        let title =
            switch work.kind {
            case .backup: "Backing up\(of)"
            case .audit: "Auditing peers"
            case .healing: "Replacing lost copies"
            case .restore: "Restoring\(of)"
            case .drill: "Running a restore drill\(of.isEmpty ? "" : " for\(of)")"
            }
        self.init(title: title, text: work.waitsFor.map { "Waiting for \($0) to finish." } ?? work.progressText)
        let progress = work.progress
        guard progress.isCounted, progress.measure.total > 0 else { return }
        share = min(1, Double(progress.measure.done) / Double(progress.measure.total))
    }
}

extension WorkReport {
    /// "1.20 GiB of 4.00 GiB, 85.1 MiB/s, 33 s left"
    fileprivate var progressText: String {
        let (done, total) = progress.measure
        guard done > 0 || total > 0 else { return "Starting…" }
        let isBytes = progress.phase == .backup || progress.phase == .restore
        func amount(_ number: Int) -> String { isBytes ? HumanText.bytes(number) : HumanText.number(number) }
        var parts = [
            total > 0 ? "\(amount(done)) of \(progress.isCounted ? "" : "at least ")\(amount(total))" : amount(done)
        ]
        if !isBytes { parts[0] += progress.phase == .audit ? " copies" : " chunks" }
        if isBytes, let perSecond { parts.append(HumanText.rate(perSecond)) }
        if let secondsLeft { parts.append("\(HumanText.duration(Duration(reported: secondsLeft))) left") }
        if progress.problems > 0 { parts.append(HumanText.count(progress.problems, "problem")) }
        return parts.joined(separator: ", ")
    }
}

struct WorkPart {
    let work: [WorkLine]

    var html: HTML {
        let content: HTML =
            work.isEmpty ? "<p class=\"quiet\">Nothing is running.</p>" : "<ul class=\"work\">\(work.map(line))</ul>"
        return """
            <section id="work" aria-labelledby="work-title"><h2 id="work-title">Activity</h2>
            \(content)</section>
            """
    }

    private func line(_ work: WorkLine) -> HTML {
        // Whole numbers: a page that changes without anything to see would be sent for nothing.
        let bar: HTML? =
            work.isUnderWay
            ? work.share.map {
                "<progress max=\"100\" value=\"\(Int($0 * 100))\" aria-label=\"\(work.title)\"></progress>"
            }
                ?? "<progress aria-label=\"\(work.title)\"></progress>"
            : nil
        let hint: HTML? = work.hint.isEmpty ? nil : "<p class=\"hint\">\(work.hint.sentence.withCode)</p>"
        return """
            <li class="\(work.tone)"><h3>\(work.title)</h3>\(bar)<p>\(work.text.withCode)</p>\(hint)</li>
            """
    }
}
