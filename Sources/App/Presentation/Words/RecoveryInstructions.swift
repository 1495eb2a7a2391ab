/// What to do when a machine is lost. The same steps stand under the words on the screen and on every sheet.
package struct RecoveryInstructions: Sendable, Equatable {
    /// How the replacement machine reaches the broker.
    package enum Route: Sendable, Equatable {
        /// The lost machine ran the broker.
        case host(listen: String)
        /// It joined by an invitation.
        case member(address: String, name: String?)
        /// Its broker is not run by a node. `files` are the `[fabric]` keys that name files which it needs to log in.
        case broker(options: String, files: [String])
        /// It has neither invited nor joined yet.
        case undecided
    }

    private struct Step {
        let text: String
        var command: String?
    }

    private let route: Route
    private let needsRoot: Bool
    private let isService: Bool

    package init(_ route: Route, needsRoot: Bool = false, isService: Bool = false) {
        (self.route, self.needsRoot, self.isService) = (route, needsRoot, isService)
    }

    private var steps: [Step] {
        let sudo = needsRoot ? "sudo " : ""
        func step(_ text: String, _ command: String) -> Step { Step(text: text, command: sudo + command) }
        var steps: [Step]
        switch route {
        case .host(let listen):
            steps = [
                step(
                    "Make the address that your friends joined lead to it, and enter the words. Friends return by themselves:",
                    "quloud recover --listen \(listen)")
            ]
        case .member(let address, let name):
            steps = [
                step(
                    "Ask the friend who runs the broker for a new code. On their machine:",
                    "quloud invite \(name ?? "NAME") --replace"),
                step("On the new machine, with that code, enter the words:", "quloud join \(address) CODE --recover"),
            ]
        case .broker(let options, let files):
            steps = [step("Enter the words:", "quloud recover \(options)")]
            if !files.isEmpty {
                let text =
                    "The words do not bring back the files for the broker ([fabric] \(files.joined(separator: ", ")))"
                steps.insert(Step(text: text + ". Keep copies with the words."), at: 0)
            }
        case .undecided:
            steps = [
                step("If this machine ran the broker for friends:", "quloud recover --listen 0.0.0.0:4222"),
                step("If it joined a friend, ask for a new code:", "quloud join ADDRESS CODE --recover"),
            ]
        }
        return steps + [
            step("Start the node:", isService ? "systemctl start quloud" : "quloud node"),
            step("Put all files back where they were:", "quloud restore --all --to /"),
        ]
    }

    private static let opening = "If this machine is lost, install quloud on another one."

    package var text: String {
        Self.opening + "\n"
            + steps.map { $0.text + "\n" + ($0.command.map { "    \(SafeText.line($0))\n" } ?? "") }.joined()
    }

    var html: String {
        "<p>\(Self.opening)</p>\n"
            + steps.map { step in
                "<p>\(Paper.escaped(step.text))\(step.command.map { "<br><code>\(Paper.escaped($0))</code>" } ?? "")</p>\n"
            }.joined()
    }
}
