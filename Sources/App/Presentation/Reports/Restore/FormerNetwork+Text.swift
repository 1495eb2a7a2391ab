import QuloudCore
import QuloudServices

extension FormerNetwork {
    /// What the lost machine was, and what has become of that.
    package var summary: String {
        let trouble = problem.map { SafeText.line($0) }
        switch role {
        case .host where isResumed:
            return "this machine hosts the lost one's network again, on \(address ?? "its port")"
                + (trouble.map { ", but could not ask its members: \($0)" } ?? "")
        case .host:
            return "the lost machine hosted a network, and this one does not" + (trouble.map { ": \($0)" } ?? "")
        case .member:
            let network = hostName.map { "the network of \($0)" } ?? "a network"
            return "the lost machine was \(name ?? "a member") in \(network)" + (address.map { " at \($0)" } ?? "")
        case .stranger: return "the lost machine was in an open network"
        case .external:
            return "the lost machine used " + (address.map { "the broker at \($0)" } ?? "an external broker")
        }
    }

    /// What the operator has to do for this machine to take its place.
    package var remedy: String {
        func argument(_ value: String?, or placeholder: String) -> String { Wording.argument(value ?? placeholder) }
        switch role {
        case .host where isResumed:
            return "members reconnect without an invitation while the node runs, if their address for the lost machine "
                + "leads to this one"
        case .host:
            return
                "to host it, stop the node and run `quloud recover --listen \(argument(address, or: "0.0.0.0:4222"))`"
        case .member:
            return "ask the administrator of \(hostName ?? "its broker host") for the code from "
                + "`quloud invite \(argument(name, or: "NAME")) --replace`, then stop the node and run "
                + "`quloud join \(argument(address, or: "ADDRESS")) CODE --recover`"
        case .stranger:
            return "to return, stop the node and run `quloud join \(argument(address, or: "LINK")) --recover`"
        case .external:
            return "to return, stop the node and run `quloud recover --broker \(argument(address, or: "ADDRESS"))` "
                + "with your login options"
        }
    }
}

extension RecoverReport {
    /// The lines about the lost machine's network. An awaited member has the remedy already.
    var networkText: String? {
        guard let network else { return nil }
        let hasRemedy = awaited?.contains { $0.network != nil } == true
        return hasRemedy ? network.summary : network.summary + "; " + network.remedy
    }
}
