import QuloudCore

/// What a rehearsal takes from the machine. None of it is shared with the running node.
package struct RehearsalPorts: Sendable {
    /// A new medium, which knows nothing that the node's own has read.
    let medium: @Sendable (StoreSite) throws -> any StoreMedium
    /// Both are empty, and leave nothing behind, even after a crash. The first throws if the form would not fit.
    let openCatalog: @Sendable (RehearsalForm) async throws -> any OwnerCatalog
    let openIndex: @Sendable () async throws -> any ChunkIndex
    /// Throws unless a recovery could use these saved settings.
    let checkSettings: @Sendable ([UInt8]) throws -> Void

    package init(
        medium: @escaping @Sendable (StoreSite) throws -> any StoreMedium,
        openCatalog: @escaping @Sendable (RehearsalForm) async throws -> any OwnerCatalog,
        openIndex: @escaping @Sendable () async throws -> any ChunkIndex,
        checkSettings: @escaping @Sendable ([UInt8]) throws -> Void
    ) {
        self.medium = medium
        self.openCatalog = openCatalog
        self.openIndex = openIndex
        self.checkSettings = checkSettings
    }
}
