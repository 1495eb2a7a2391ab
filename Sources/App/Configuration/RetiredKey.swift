/// A key that a release had and that no longer has an effect. It gives a warning, so that an upgrade never stops a node.
package struct RetiredKey: Sendable {
    /// `section.name`
    let path: String
    /// What to do instead.
    let advice: String

    /// A key that leaves `ConfigurationKey.all` has to come here; the interface records of the releases check that.
    package static let all: [RetiredKey] = []

    var environmentName: String { "QULOUD_" + path.uppercased().replacing(".", with: "_") }
    var warning: String { "\(path) no longer has an effect: \(advice)" }
}
