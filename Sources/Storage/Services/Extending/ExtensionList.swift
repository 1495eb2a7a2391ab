import QuloudCore
import QuloudHolder

/// The extensions of one node.
package struct ExtensionList: Sendable {
    let all: [any NodeExtension]

    package init(_ all: [any NodeExtension] = []) { self.all = all }

    package var operations: [any Operation.Type] { all.flatMap { type(of: $0).operations } }

    package var requestHandlers: [QuestionKind: RequestHandler] {
        all.reduce(into: [:]) { handlers, one in handlers.merge(one.requestHandlers) { first, _ in first } }
    }

    /// Lets an extension's operations find its state.
    package func required<Wanted: NodeExtension>(_ type: Wanted.Type) throws(Failure) -> Wanted {
        for case let found as Wanted in all { return found }
        throw Failure(.notFound, "this build of quloud does not include \(type)", hint: "use a build that includes it")
    }
}

extension OwnerService {
    func announce(_ event: OwnerEvent) async throws {
        for one in extensions.all { try await one.handle(event, of: self) }
    }

    func extensionFacts(without lost: Set<NodeID> = []) async throws -> ExtensionFacts {
        var facts = ExtensionFacts(lost: lost)
        for one in extensions.all { try await one.add(to: &facts, of: self) }
        return facts
    }
}
