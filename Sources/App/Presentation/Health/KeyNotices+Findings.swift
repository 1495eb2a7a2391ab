import QuloudCore
import QuloudServices

extension [RevokedWorker] {
    /// A revocation is noted for a month.
    func findings(_ time: TimeText) -> [Finding] {
        filter { $0.at > time.now - 30 * 86_400_000 }.map { worker in
            let (name, text) = (
                SafeText.line(worker.name), "worker \(SafeText.line(worker.name)) was revoked \(time.ago(worker.at))"
            )
            guard !worker.unsettledVaults.isEmpty else { return Finding(.note, .workerRevoked, of: worker.name, text) }
            return Finding(
                .attention, .workerRevoked, of: worker.name,
                "\(text), but too few trustees of \(SafeText.line(worker.unsettledVaults.joined(separator: ", "))) have confirmed "
                    + "the current policy",
                hint: "bring them online, then run `quloud worker revoke \(Wording.argument(name))` again")
        }
    }
}

extension [OldKey] {
    func findings(_ time: TimeText) -> [Finding] {
        map { key in
            Finding(
                .note, .keysOld, of: key.vault,
                "the keys of vault \(SafeText.line(key.vault)) date from \(time.date(key.since))",
                hint:
                    "run `quloud key rotate \(Wording.argument(key.vault))`, or change [owner] rotate_after"
            )
        }
    }
}
