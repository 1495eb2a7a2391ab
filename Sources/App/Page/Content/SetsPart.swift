import QuloudPresentation
import QuloudServices

/// What is backed up, when, and how it grows.
struct SetsPart {
    let owner: OwnerStatus
    let visitor: Visitor
    let time: TimeText

    var html: HTML {
        let content: HTML = owner.sets.isEmpty ? byHand : "<ul class=\"cards\">\(owner.sets.map(card))</ul>"
        return """
            <section id="sets" aria-labelledby="sets-title"><h2 id="sets-title">Backups</h2>
            \(content)</section>
            """
    }

    private var byHand: HTML {
        let last = owner.lastSnapshotAt.map { ", the latest \(time.words($0))" } ?? ""
        return """
            <p>\(HumanText.count(owner.snapshots, "snapshot"))\(last). No backups are scheduled yet. To schedule one, \
            add a <code>[[backup]]</code> section to the configuration.</p>
            """
    }

    private func card(_ set: SetReport) -> HTML {
        var facts: [HTML] = [fact("Next", next(set))]
        if let bytes = set.bytes { facts.append(fact("Size", HumanText.bytes(Int(bytes)) + growth(set))) }
        if let spare = owner.recoverability?.item(ofSet: set.name)?.spareHolders {
            let text = spare < 0 ? "cannot be recovered right now" : "\(HumanText.count(spare, "holder")) to spare"
            facts.append(fact("Safety", text))
        }
        facts.append(fact("Schedule", set.schedule ?? "none"))
        facts.append(fact("Keeps", set.keeps ?? "all snapshots"))
        facts.append(fact("History", HumanText.count(set.snapshots, "snapshot")))
        let button: HTML? =
            visitor == .letIn && !set.isRunning
            ? "<button data-do=\"backup\" data-set=\"\(set.name)\" aria-label=\"Back up \(set.name) now\">Back up now</button>"
            : nil
        let item = owner.recoverability?.item(ofSet: set.name)
        let isAtRisk = item.map { !$0.isWhole || !$0.survivesMachineLoss || $0.isTooWeak } ?? !set.isRunning
        let tone = set.problem != nil || set.afterProblem != nil || isLate(set) || isAtRisk ? "attention" : "good"
        return """
            <li class="card \(tone)"><div class="card-head"><h3>\(set.name)</h3>\(button)</div>
            <p class="lead">\(state(set))</p><dl>\(facts)</dl></li>
            """
    }

    private func state(_ set: SetReport) -> String {
        if set.isRunning { return "Backup in progress" }
        guard let last = set.lastAt else { return "Not backed up yet" }
        return "Backed up \(time.words(last))" + (set.problem == nil ? "" : "; the last attempt failed")
    }

    private func isLate(_ set: SetReport) -> Bool { set.dueAt.map { time.now - $0 > 2 * 3_600_000 } ?? false }

    private func next(_ set: SetReport) -> String {
        if set.isRunning { return "now" }
        return set.nextAt.map { $0 <= time.now ? "due now" : time.words($0) } ?? "on demand"
    }

    private func growth(_ set: SetReport) -> String {
        guard let growth = set.growthBytes, growth != 0 else { return "" }
        let size = HumanText.bytes(Int(clamping: growth.magnitude))
        let isOld = set.firstAt.map { time.now - $0 > 30 * 86_400_000 } ?? false
        return ", \(size) \(growth > 0 ? "more" : "less") than \(isOld ? "a month ago" : "the first backup")"
    }

    private func fact(_ name: String, _ text: String) -> HTML { "<div><dt>\(name)</dt><dd>\(text)</dd></div>" }
}
