import QuloudServices

/// All of `quloud vault index`, in the node.
package struct UpdateIndexRequest: Operation {
    package static let name = "indexing"
    package static let fabricNeed = FabricNeed.ifIncomplete

    private let vault: String

    package init(_ vault: String) { self.vault = vault }

    package var canPause: Bool { true }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> TextIndexReport {
        let search = try node.extensions.required(SearchExtension.self).search(vault)
        return try await search.index(fetch: { try await $0.run(in: node, emit: emit) })
    }
}
