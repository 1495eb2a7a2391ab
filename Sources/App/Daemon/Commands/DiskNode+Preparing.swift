import QuloudConfiguration

extension DiskNode {
    /// Makes the holder unless it is there. The command does this itself: it may write where the service may not.
    package func prepare(besides configuration: Configuration) async throws {
        try await takeOwnership()
        guard !isThere else { return }
        _ = try await QuloudNode.initialise(
            self.configuration(besides: configuration), overriding: [],
            configurationFile: directory.path + "/node.toml", force: true)
    }
}
