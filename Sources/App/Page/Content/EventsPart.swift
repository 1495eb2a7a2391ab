import QuloudCore
import QuloudPresentation
import QuloudServices

/// What happened at this node of late.
struct EventsPart {
    /// The newest first.
    let events: [JournalEvent]
    let time: TimeText

    var html: HTML? {
        guard !events.isEmpty else { return nil }
        let lines = events.map { event -> HTML in
            let tone = event.severity == .error ? "loss" : event.severity == .warning ? "attention" : "calm"
            let level = event.severity == .error ? "Error" : "Warning"
            let mark: HTML? = event.severity >= .warning ? "<span class=\"severity\">\(level)</span> " : nil
            return """
                <li class="\(tone)"><time title="\(time.date(event.time))">\(time.words(event.time))</time>
                <p>\(mark)\(event.line.sentence.withCode)</p></li>
                """
        }
        return """
            <section id="events" aria-labelledby="events-title"><h2 id="events-title">Events</h2>
            <ul class="events">\(lines)</ul></section>
            """
    }
}
