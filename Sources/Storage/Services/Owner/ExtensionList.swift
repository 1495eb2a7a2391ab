import QuloudCore
import QuloudHolder
import QuloudRuntime

/// The extensions that run on a node.
package struct ExtensionList: Sendable {
    let running: Latest<[any OwnerExtension]>
    private let use: @Sendable (ComponentName) throws(Failure) -> Void

    /// - Parameter use: throws why an extension does not run.
    package init(
        _ all: [any OwnerExtension] = [], use: @escaping @Sendable (ComponentName) throws(Failure) -> Void = { _ in }
    ) {
        running = Latest(all)
        self.use = use
    }

    package var all: [any OwnerExtension] { running.value }

    /// - Parameter one: nil when it has stopped.
    package func set(_ one: (any OwnerExtension)?, as component: ComponentName) {
        running.update { all in
            all.removeAll { type(of: $0).component == component }
            if let one { all.append(one) }
            all.sort { type(of: $0).component.rawValue < type(of: $1).component.rawValue }
        }
    }

    package var requestHandlers: [QuestionKind: RequestHandler] {
        all.reduce(into: [:]) { handlers, one in handlers.merge(one.requestHandlers) { first, _ in first } }
    }

    /// Returns once peers have a reason to send requests to any of them.
    package func awaitRequests(for owner: OwnerService) async throws {
        let isNeeded = Promise<Void>()
        let watching = Task {
            await running.follow { all in
                await withDiscardingTaskGroup { group in
                    for one in all {
                        group.addTask {
                            if (try? await one.awaitRequests(for: owner)) != nil { isNeeded.fulfil(.success(())) }
                        }
                    }
                }
            }
        }
        defer { watching.cancel() }
        try await isNeeded.value()
    }

    /// Lets an extension's operations find its state.
    package func required<Wanted: OwnerExtension>(_ type: Wanted.Type) throws(Failure) -> Wanted {
        try required(type.component, as: type)
    }

    package func required<Wanted>(_ name: ComponentName, as type: Wanted.Type) throws(Failure) -> Wanted {
        try use(name)
        for case let found as Wanted in all { return found }
        throw Failure(
            .notFound, "this build of quloud does not include \(name.rawValue)", hint: "use a build that includes it")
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
