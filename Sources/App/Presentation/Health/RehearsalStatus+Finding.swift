import QuloudCore
import QuloudServices

extension RehearsalStatus {
    func finding(_ time: TimeText) -> Finding? {
        let source = SafeText.line(Self.title(of: destination))
        let cause = "\(time.ago(problemAt ?? 0)): \(SafeText.line(problem ?? ""))"
        switch state {
        case .untried, .passed: return nil
        case .failed:
            return Finding(
                .attention, .rehearsalFailed, of: destination,
                "a recovery from \(source) failed in a rehearsal \(cause)",
                hint: Self.remedy(for: destination))
        case .unfinished:
            return Finding(
                .attention, .rehearsalUnfinished, of: destination,
                "the rehearsal of a recovery from \(source) could not run \(cause)",
                hint: "remove the cause, then run \(Self.command(for: destination))")
        case .expired:
            return Finding(
                .note, .rehearsalOld, of: destination,
                "a recovery from \(source) was last rehearsed \(time.ago(passedAt ?? 0))",
                hint: "run \(Self.command(for: destination))")
        }
    }

    static func remedy(for destination: String) -> String {
        let audit = destination == holders ? "quloud audit" : "quloud audit --node \(Wording.argument(destination))"
        return "run `\(audit)` and `quloud repair`, then \(command(for: destination)); "
            + "if it still fails, keep this machine's data directory and add another store"
    }

    private static func command(for destination: String) -> String {
        "`quloud drill --recovery \(Wording.argument(destination))`"
    }
}
