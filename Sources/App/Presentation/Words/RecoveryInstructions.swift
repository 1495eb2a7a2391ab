import QuloudCore

/// What to do when a machine is lost. The same steps stand under the words on the screen and on every sheet.
package struct RecoveryInstructions: Sendable, Equatable {
    /// How the replacement machine reaches the broker.
    package enum Route: Sendable, Equatable {
        /// The lost machine ran the broker.
        case host(listen: String)
        /// It joined by an invitation.
        case member(address: String, name: String?)
        /// It joined an open network.
        case stranger(link: String)
        /// Its broker is not run by a node. `files` are the `[fabric]` keys that name files which it needs to log in.
        case broker(options: String, files: [String])
        /// It has neither invited nor joined yet.
        case undecided
    }

    private struct Step {
        let text: String
        var command: String?
    }

    private(set) var route: Route
    private let stores: [OwnStore]
    private let withStrangers: Bool
    private let needsRoot: Bool
    private let isService: Bool
    /// The name of the node's command, and of its service.
    private let program: String

    package init(
        _ route: Route, needsRoot: Bool = false, isService: Bool = false, program: String = "quloud",
        stores: [OwnStore] = [], withStrangers: Bool = false
    ) {
        self.withStrangers = withStrangers
        self.stores = stores
        (self.route, self.needsRoot, self.isService, self.program) = (route, needsRoot, isService, program)
    }

    /// For a sheet that anybody may see. A link admits its bearer to a network.
    var withoutLink: RecoveryInstructions {
        var open = self
        if case .stranger = route { open.route = .stranger(link: "LINK") }
        return open
    }

    private var steps: [Step] {
        let sudo = needsRoot ? "sudo " : ""
        func step(_ text: String, _ command: String) -> Step { Step(text: text, command: sudo + command) }
        let strangers = withStrangers ? " --strangers" : ""
        var steps: [Step]
        switch route {
        case .host(let listen):
            steps = [
                step(
                    "Point the address that the other members use at the new machine; they reconnect automatically. "
                        + "Run this and enter the recovery phrase:",
                    "\(program) recover --listen \(listen)\(strangers)")
            ]
        case .member(let address, let name):
            steps = [
                step(
                    "Get a new invite code. The administrator of the broker host runs:",
                    "quloud invite \(Wording.argument(name ?? "NAME")) --replace"),
                step(
                    "On the new machine, join with that code and enter the recovery phrase:",
                    "\(program) join \(address) CODE --recover\(strangers)"),
            ]
        case .stranger(let link):
            steps = [
                step(
                    "Run this, with the newer link if its host has replaced it, and enter the recovery phrase:",
                    "\(program) join \(Wording.argument(link)) --recover")
            ]
        case .broker(let options, let files):
            steps = [step("Run this and enter the recovery phrase:", "\(program) recover \(options)")]
            if !files.isEmpty {
                let keys = files.joined(separator: ", ")
                let text = "A recovery cannot restore the files needed to connect to the broker ([fabric] \(keys))."
                steps.insert(Step(text: text + " Keep copies with the recovery phrase."), at: 0)
            }
        case .undecided:
            steps = [
                step("If the lost machine was the broker host:", "\(program) recover --listen 0.0.0.0:4222"),
                step(
                    "If it had joined a network, get a new invite code and run:",
                    "\(program) join ADDRESS CODE --recover"),
            ]
            let own = step("If it backed up to a disk, mount that and run:", "\(program) recover --from FOLDER")
            steps = stores.isEmpty ? [own] + steps : []
        }
        for store in stores.map(\.site) {
            let lead = steps.isEmpty ? "To recover from" : "Or, to recover from"
            let from = "\(program) recover --from \(Wording.argument(store.place))"
            let options = "--endpoint \(Wording.argument(store.endpoint)) --region \(Wording.argument(store.region))"
            switch store.kind {
            case .disk: steps.append(step("\(lead) the disk, mount it and run:", from))
            case .bucket:
                let text = "\(lead) the bucket, get an access key from its provider and run:"
                steps.append(step(text, "\(from) \(options) --credentials FILE"))
            case .remote:
                let text = "\(lead) the remote, install rclone, set the remote up again with `rclone config`, and run:"
                steps.append(step(text, from))
            }
        }
        if !disks.isEmpty { steps.append(Step(text: Self.oldPhrase)) }
        steps.append(step("Start the node:", isService ? "systemctl start \(program)" : "quloud node"))
        // Before the restore, because another disk may have newer snapshots.
        steps += disks.map { disk in
            step(
                "Mount the disk \(disk.name) and add it again, so that the node reads it and may write to it:",
                "\(program) stores add \(Wording.argument(disk.name)) \(Wording.argument(disk.site.place))")
        }
        return steps + [
            step("Restore all files to their original locations:", "\(program) restore --all --to /"),
            step("\(Self.hold) This names what is left to do:", "\(program) status"),
        ]
    }

    private var disks: [OwnStore] { stores.filter { $0.site.isDisk } }

    private static let source =
        "Quloud has no download site: keep a copy of its package or archive with the phrase, or get one from a friend."
    private static let opening = "If this machine is lost, install Quloud on another one.\n" + source
    private static let oldPhrase =
        "A disk that has not been plugged in since the recovery phrase was replaced needs the old phrase."
    private static let hold =
        "Scheduled backups stay on hold until their files are restored, and every disk and member has answered."

    package var text: String {
        Self.opening + "\n"
            + steps.map { $0.text + "\n" + ($0.command.map { "    \(SafeText.line($0))\n" } ?? "") }.joined()
    }

    /// The same with the setup wizard; empty where only the commands can do it.
    package var browserSteps: [String] {
        let recovering = wizardSteps
        guard !recovering.isEmpty else { return [] }
        let adding =
            "Mount each disk, and add it again under its old name: " + disks.map(\.name).joined(separator: ", ")
        return recovering + (disks.isEmpty ? [] : [Self.oldPhrase, adding + "."])
            + ["Choose “Restore everything”. " + Self.hold]
    }

    private var wizardSteps: [String] {
        guard !withStrangers else { return [] }
        let open = "Install Quloud on another machine, open its setup link, and choose “Recover a lost machine”."
        switch route {
        case .host(let listen):
            let port = listen.split(separator: ":").last ?? ""
            return [
                open, "Point the address that the other members use at the new machine.",
                "Choose “It started the network”, with port \(port), and enter the phrase.",
            ]
        case .member(let address, let name):
            return [
                open, "Ask your friend at \(address) for an invitation that replaces \(name ?? "this machine").",
                "Choose “It had joined a friend”, and enter the invitation and the phrase.",
            ]
        case .undecided:
            // The wizard takes no configuration for rclone.
            let sites = stores.map(\.site).filter { $0.kind != .remote }
            guard stores.isEmpty || !sites.isEmpty else { return [] }
            let places = sites.map {
                $0.isBucket ? "\($0.place) at \($0.endpoint)" : "the disk that was on \($0.place)"
            }
            return [open]
                + (places.isEmpty ? [] : ["Choose \(places.joined(separator: " or ")), and enter the phrase."])
        case .stranger(let link):
            return [open, "Choose “It had joined a friend”, and enter the phrase and this link: \(link)"]
        case .broker: return []
        }
    }

    var html: String {
        "<p>\(Self.opening)</p>\n"
            + steps.map { step in
                "<p>\(Paper.escaped(step.text))\(step.command.map { "<br><code>\(Paper.escaped($0))</code>" } ?? "")</p>\n"
            }.joined()
    }
}
