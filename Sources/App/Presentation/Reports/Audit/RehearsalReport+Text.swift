import QuloudCore
import QuloudServices

extension RehearsalReport {
    fileprivate var source: String { SafeText.line(RehearsalStatus.title(of: destination)) }

    package var text: String {
        let cause = SafeText.line(problem ?? "")
        switch outcome {
        case .failed: return "\(source): FAILED: \(cause)"
        case .unfinished: return "\(source): could not run: \(cause)"
        case .skipped: return "\(source): not rehearsed: \(cause)"
        case .passed:
            let took = HumanText.duration(Duration(reported: seconds))
            return "\(source): passed the \(form.rawValue) rehearsal in \(took): found "
                + "\(HumanText.count(snapshots, "snapshot")), looked up \(HumanText.count(chunks, "chunk")), and "
                + "restored samples of \(HumanText.count(files, "file")) (\(HumanText.bytes(Int(bytes))))"
        }
    }
}

extension [RehearsalReport] {
    /// What a pass leaves open, in either form; nil if none has passed.
    package var caveat: String? {
        guard contains(where: { $0.outcome == .passed }) else { return nil }
        return "a rehearsal reads only a sample of your files' data; run `quloud audit` to check the rest for damage"
    }

    /// - Parameter areNamed: the user has asked for each of them, so one that is absent is a shortfall too.
    package func shortfall(areNamed: Bool) -> Failure? {
        let failed = filter { $0.outcome == .failed }
        if let first = failed.first {
            return Failure(
                .loss, failed.map { "a recovery from \($0.source) would fail" },
                hint: RehearsalStatus.remedy(for: first.destination))
        }
        let unfinished = filter { $0.outcome == .unfinished }
        guard unfinished.isEmpty else {
            return Failure(
                .failed, unfinished.map { "cannot rehearse a recovery from \($0.source)" },
                hint: "check that the data directory has free space, with `quloud doctor`")
        }
        let skipped = filter { $0.outcome == .skipped }
        guard !skipped.isEmpty, areNamed || skipped.count == count else { return nil }
        return Failure(
            .partly, skipped.map { "a recovery from \($0.source) was not rehearsed" },
            hint: "try again once it is available and up to date; `quloud status` shows that")
    }
}

extension [RehearsalStatus] {
    func table(_ time: TimeText) -> String {
        var table = Table([
            ("recovery from", .left), ("rehearsal", .left), ("last passed", .left), ("form", .left), ("next", .left),
        ])
        for one in self {
            let next = one.dueAt.map { $0 <= time.now ? "due now" : time.relative($0) } ?? "on demand"
            table.add([
                SafeText.line(one.destination), one.state.text, time.shortAgo(one.passedAt), one.form?.rawValue ?? "–",
                one.isRunning ? "running" : next,
            ])
        }
        return table.text
    }
}

extension RehearsalStatus.State {
    fileprivate var text: String {
        switch self {
        case .untried: "not yet"
        case .passed, .expired: rawValue
        case .failed: "FAILED"
        case .unfinished: "could not run"
        }
    }
}
