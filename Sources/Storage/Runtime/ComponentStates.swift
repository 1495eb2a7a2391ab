import QuloudCore

/// The state of each component of a node. Only its `Supervisor` changes it.
package final class ComponentStates: Sendable {
    package enum Phase: Sendable, Equatable {
        case stopped
        /// A component that it needs is off, or has failed.
        case blocked(by: ComponentName)
        case starting(since: Duration)
        case waiting(String)
        case running
        case stopping
        /// The settings leave it nothing to do.
        case off
        case failed
    }

    struct State: Sendable {
        var phase = Phase.stopped
        /// Of the last attempt. It stays during the next one.
        var error: (any Error)?

        /// Whether the first attempt to start is over.
        var hasSettled: Bool {
            switch phase {
            case .blocked, .running, .off, .failed: true
            case .stopped, .starting, .waiting, .stopping: error != nil
            }
        }
    }

    let all = Latest<[ComponentName: State]>([:])
    private let time: any TimeSource

    package init(_ time: any TimeSource) { self.time = time }

    /// No component counts as off until the supervisor has listed those that it runs.
    package subscript(name: ComponentName) -> Phase {
        let all = all.value
        return all[name]?.phase ?? (all.isEmpty ? .stopped : .off)
    }

    package var failures: [(name: ComponentName, error: any Error)] {
        let all = all.value
        return ComponentName.allCases.compactMap { name in all[name]?.error.map { (name, $0) } }
    }

    /// Those whose first attempt to start is under way.
    package var starting: [ComponentName] {
        let all = all.value
        return ComponentName.allCases.filter { name in
            guard case .starting? = all[name]?.phase else { return false }
            return all[name]?.error == nil
        }
    }

    /// Throws why a component that should run does not. Returns false for one that is off.
    @discardableResult
    package func isRunning(_ name: ComponentName) throws(Failure) -> Bool {
        if let error = all.value[name]?.error { throw Failure(explaining: error) }
        switch self[name] {
        case .running: return true
        case .off, .failed: return false
        case .blocked(let other): return try isRunning(other)
        case .stopped, .starting, .waiting, .stopping: throw .starting
        }
    }

    package func awaitRunning(_ name: ComponentName) async throws { try await all.wait { $0[name]?.phase == .running } }

    /// Returns once each of the components has started or failed.
    package func awaitStart(of names: [ComponentName] = ComponentName.allCases) async throws {
        try await all.wait { states in names.allSatisfy { states[$0]?.hasSettled ?? true } }
    }

    /// Returns once nothing is stopping or starting, except for starts that have taken longer than `patience`.
    /// - Parameter includesRetries: also waits for components that failed before.
    package func awaitChanges(patience: Duration, includesRetries: Bool = false) async throws {
        try await all.wait { !$0.isEmpty }
        let latest = time.uptime + patience
        @Sendable func end(_ states: [ComponentName: State]) -> Duration {
            let ends: [Duration] = states.values.map { state in
                guard state.error == nil || includesRetries else { return .zero }
                if case .starting(let since) = state.phase { return since + patience }
                return state.phase == .stopping ? latest : .zero
            }
            return ends.max() ?? .zero
        }
        while case let pending = end(all.value), pending > time.uptime {
            try await time.limit(pending - time.uptime) { try await self.all.wait { end($0) != pending } }
        }
    }
}

extension Failure {
    package static let starting = Failure(
        .locked, "the node is starting", hint: "try again in a moment; its log says what it does")
}
