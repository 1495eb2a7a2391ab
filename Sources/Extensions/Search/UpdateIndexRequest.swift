import QuloudServices

/// All of `quloud vault index`, in the node.
package struct UpdateIndexRequest: Operation {
    package static let name = "indexing"
    package static let fabricNeed = FabricNeed.ifIncomplete

    private let vault: String
    private let isAutomatic: Bool

    package init(_ vault: String, isAutomatic: Bool = false) { (self.vault, self.isAutomatic) = (vault, isAutomatic) }

    package var canPause: Bool { true }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> TextIndexReport {
        var search = try node.extensions.required(SearchExtension.self).search(vault)
        if isAutomatic { search.erasureInterval = Indexer.erasureInterval }
        return try await search.index(fetch: { try await $0.run(in: node, emit: emit) })
    }
}
