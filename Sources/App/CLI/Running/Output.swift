import QuloudCore
import QuloudPresentation
import QuloudSystem

/// Where a command says what it found: results to standard output, everything else to standard error.
struct Output: Sendable {
    let options: GlobalOptions
    private let output: @Sendable (String) -> Void
    private let error: @Sendable (String) -> Void

    init(
        _ options: GlobalOptions, output: @escaping @Sendable (String) -> Void = { ResultStream.write($0) },
        error: @escaping @Sendable (String) -> Void = { StandardStream.error.write($0) }
    ) {
        self.options = options
        self.output = output
        self.error = error
    }

    /// A result: one JSON object on a line of its own with `--json`, else the text.
    func result(_ json: @autoclosure () -> JSONValue, text: @autoclosure () -> String) {
        write(options.json ? json().text : SafeText.withoutC1(text()))
    }

    /// The same for a report, with its fields sorted by name.
    func result(_ report: some Encodable, text: @autoclosure () -> String) {
        write(options.json ? JSONLine.text(report) : SafeText.withoutC1(text()))
    }

    /// The same where a program reads the text, which stays exact.
    func result(_ report: some Encodable, data: @autoclosure () -> String) {
        write(options.json ? JSONLine.text(report) : data())
    }

    /// Reports of one kind: a line of JSON for each, or a text for all.
    func list(_ reports: [some Encodable], text: @autoclosure () -> String) {
        guard options.json else { return self.text(text()) }
        for report in reports { result(report, text: "") }
    }

    /// Text for people; nothing with `--json`.
    func text(_ text: String) {
        if !options.json { write(SafeText.withoutC1(text)) }
    }

    private func write(_ text: String) {
        if !text.isEmpty { output(text.hasSuffix("\n") ? text : text + "\n") }
    }

    /// A line about the work, to standard error as it is.
    func side(_ line: String) { error(SafeText.withoutC1(line) + "\n") }

    /// Something worth knowing that is no result. Silent with `--quiet` and `--json`.
    func note(_ text: @autoclosure () -> String) {
        if !options.quiet, !options.json { side(text()) }
    }

    /// Something that is probably a mistake, but stops nothing. Silent with `--json`.
    func warning(_ text: String) { if !options.json { error("warning: \(SafeText.line(text))\n") } }

    /// A detail that only `--verbose` asks for.
    func detail(_ text: @autoclosure () -> String) {
        if options.verbosity > 0, !options.json { side(text()) }
    }

    /// One without a message has been told already.
    func failure(_ cause: any Error) {
        let failure = Failure(explaining: cause)
        guard !failure.messages.isEmpty else { return }
        error(
            failure.text(
                json: options.json, isWarning: cause is Shortfall && failure.kind == .partly,
                adding: (cause as? any DetailedError)?.fields ?? []))
    }

    /// A progress line on a terminal; silent elsewhere, with `--quiet` and with `--json`.
    func progress() -> ProgressLine? {
        guard !options.quiet, !options.json, let width = Terminal.width(of: .error) else { return nil }
        return ProgressLine(width: width, write: error)
    }
}

/// The options that every command takes.
struct GlobalOptions: Sendable, Equatable {
    /// As given to `--config`.
    var config: String?
    var json = false
    var quiet = false
    /// Progress is told as JSON, a line each second, wherever it goes.
    var progressAsJSON = false
    /// How often `--verbose` was given.
    var verbosity = 0
}
