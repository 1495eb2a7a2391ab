import QuloudCore
import QuloudOwner
import QuloudServices

extension AwaitedSource {
    /// "disk usb (/mnt/usb)"
    package var title: String {
        guard kind != .network else { return "the network" }
        return SafeText.line("\(kind.rawValue) \(name)" + (place.map { " (\($0))" } ?? ""))
    }

    /// How to bring it within reach, and how to go on without it.
    package var remedy: String {
        let without = "run `quloud recover --without \(Wording.argument(name))`"
        let again = "stop the node and run `quloud recover` with the new phrase"
        switch phrase {
        case .replaced:
            return "\(again), and with --from for a store that has moved; if that phrase is lost, \(without)"
        case .doubted: return "if you have replaced the recovery phrase, \(again); if not, \(without)"
        case nil: return "\(supply); if it is gone for good or has nothing newer, \(without)"
        }
    }

    private var supply: String {
        let add = "quloud stores add \(Wording.argument(name)) \(Wording.argument(place ?? ""))"
        switch kind {
        case .disk: return "plug it in, mount it and run `\(add)`"
        case .bucket:
            let options = [("endpoint", endpoint ?? ""), ("region", region ?? "")].filter { !$1.isEmpty }
            let address = options.map { " --\($0) \(Wording.argument($1))" }.joined()
            return "save its access key in a file and run `\(add)\(address) --credentials FILE`"
        case .remote: return "set the remote up with `rclone config` and run `\(add)`"
        case .member, .network:
            if let network { return network.remedy }
            guard needsNetwork else {
                return kind == .member ? "ask its operator to switch it on" : "wait until a holder is online"
            }
            return "run `quloud join ADDRESS CODE` with a new invite code, "
                + "or `quloud recover --listen 0.0.0.0:4222` if the lost machine was the broker host"
        }
    }

    var finding: Finding {
        Finding(
            .attention, .recoveryWaits, of: name,
            "backups are on hold: the recovery \(phrase == nil ? "has not heard from" : "cannot read") \(title), "
                + "which may have newer ones"
                + (problem.map { " (\(SafeText.line($0)))" } ?? ""), hint: remedy)
    }
}

extension [AwaitedSource] {
    /// For the end of a command's output.
    package var text: String {
        let lines = map { source in
            let problem = source.phrase == nil ? nil : source.problem
            return "  \(source.title): " + (problem.map { "\($0); " } ?? "") + source.remedy
        }
        let heading = "you can restore now, but backups are on hold until the recovery has heard from:"
        return ([heading] + lines).joined(separator: "\n")
    }
}

extension UncheckedData {
    func finding(_ backups: [Recoverability.Item]) -> Finding {
        let chosen = backups.filter { $0.isUnchecked == true }.destinationsText.map { "; \($0)" } ?? ""
        return Finding(
            .attention, .chunksUnchecked,
            "some data is not checked (\(HumanText.count(chunks, "chunk"))): the recovery did not find it, and has not "
                + "searched \(SafeText.line(Wording.enumeration(places)))\(chosen)",
            hint: "the running node looks for it there as soon as it can; "
                + "if a store is gone for good, run `quloud stores remove NAME`")
    }
}

extension GiveUpSourcesReport {
    package var outcome: String {
        guard !givenUp.isEmpty else { return "the recovery had already stopped waiting for that" }
        return "the recovery no longer waits for \(SafeText.line(Wording.enumeration(givenUp)))"
    }

    package var text: String {
        outcome + "\n" + (awaited?.text ?? "no source is awaited any more, so backups can go on")
    }
}
