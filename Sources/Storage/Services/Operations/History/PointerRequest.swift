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
        let name = try await Self.completing(pointer, in: catalog)
        guard let leaf = try await catalog.lastLeaf(of: .pointerMoved, about: name),
            let report = PointerReport(try leaf.entry(), leaf)
        else { throw try await Self.unknown(pointer, among: [.pointerMoved], in: catalog) }
        return report
    }

    /// A database's pointer is named after its path, and the end of that path is enough.
    static func completing(_ typed: String, in catalog: any CustodyCatalog) async throws -> String {
        let names = try await catalog.subjects(of: .pointerMoved) + catalog.subjects(of: .logBatch)
        if let name = names.first(where: { $0 == typed }) { return name }
        let found = names.filter { $0.hasSuffix("/" + typed) }
        guard found.count <= 1 else {
            throw Failure(
                .usage, "\(typed) matches \(found.count) databases", hint: "give more of the path, such as \(found[0])")
        }
        return found.first ?? typed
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
