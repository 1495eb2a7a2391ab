import QuloudSystem

/// What is different in Quloud's container image.
package enum Container {
    /// The image has this file. The engines' own markers are also found where a container is used like a machine.
    package static let isHere = FileAccess.exists("/etc/quloud-image")
}
