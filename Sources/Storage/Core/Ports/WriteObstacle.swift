/// Words of `StoreMedium.writeObstacle` that have a remedy of their own.
package enum WriteObstacle {
    /// Follows the name of a folder.
    package static let readOnlyMount = "is mounted read-only"
}
