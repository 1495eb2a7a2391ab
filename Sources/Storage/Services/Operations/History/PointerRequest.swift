import QuloudCore
import QuloudOwner

/// `quloud pointer show`: where a name leads now.
package struct PointerRequest: Operation {
    package static let name = "pointer"
    package static let fabricNeed = FabricNeed.never

    package var pointer: String
    package init(_ pointer: String) { self.pointer = pointer }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> PointerReport {
        let catalog = try node.owner().context.catalog
        guard let leaf = try await catalog.lastLeaf(of: .pointerMoved, about: pointer),
            let report = PointerReport(try leaf.entry(), leaf)
        else { throw try await Self.unknown(pointer, among: [.pointerMoved], in: catalog) }
        return report
    }

    static func unknown(
        _ name: String, among kinds: [CustodyKind], in catalog: any CustodyCatalog
    ) async throws -> Failure {
        var known: [String] = []
        for kind in kinds { known += try await catalog.subjects(of: kind) }
        return Failure(
            .notFound, "the custody log has no pointer named \(name)",
            hint: known.isEmpty
                ? "back up a set first, which creates its pointer"
                : "use one of: " + known.prefix(20).joined(separator: ", "))
    }
}
