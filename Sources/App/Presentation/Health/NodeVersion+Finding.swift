import QuloudCore
import QuloudServices

extension NodeVersion {
    /// nil if the two nodes can work together.
    /// - Parameter effect: what that costs, as a clause.
    func finding(about name: String, effect: String) -> Finding? {
        guard !isCompatible else { return nil }
        let own = NodeVersion(.own)
        return Finding(
            .attention, .versionIncompatible, of: name,
            "\(name) runs \(text) and this node runs \(own.text): \(effect)",
            hint: "upgrade quloud on \(oldestProtocol > own.newestProtocol ? "this machine" : name)")
    }

    private var text: String {
        let protocols =
            oldestProtocol == newestProtocol ? "\(oldestProtocol)" : "\(oldestProtocol) to \(newestProtocol)"
        return "quloud \(SafeText.line(version)) (protocol \(protocols))"
    }
}
