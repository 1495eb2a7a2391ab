import QuloudCore
import Synchronization

/// Starts components in order, restarts those that fail, and gives them new settings.
package final class Supervisor<Settings: Sendable>: Sendable {
    private struct Entry {
        let component: any Component<Settings>
        var state = ComponentStates.State()
        /// Its run, or the pause before the next one.
        var task: Task<Void, Never>?
        var backoff = Backoff(.seconds(1), upTo: .seconds(30))
    }
    private struct State {
        var settings: Settings
        var entries: [Entry]
        var isEnding = false
    }

    private let state: Mutex<State>
    private let states: ComponentStates
    private let time: any TimeSource
    private let note: @Sendable (Note) -> Void
    private let willStop: @Sendable (ComponentName) async -> Void
    private let fatal = Promise<Void>()
    private let stopping = AsyncLock()
    private let reconfiguring = AsyncLock()

    /// How long new settings wait for a component to start with them. A slower one is left to go on.
    private static var startPatience: Duration { .seconds(120) }

    /// Starts the components.
    /// - Parameters:
    ///   - components: each after those that it needs or follows.
    ///   - willStop: ends the work that uses a component.
    package init(
        _ components: [any Component<Settings>], settings: Settings, states: ComponentStates, time: any TimeSource,
        note: @escaping @Sendable (Note) -> Void, willStop: @escaping @Sendable (ComponentName) async -> Void = { _ in }
    ) {
        state = Mutex(State(settings: settings, entries: components.map { Entry(component: $0) }))
        self.states = states
        self.time = time
        self.note = note
        self.willStop = willStop
        change { _ in }
    }

    package var settings: Settings { state.withLock { $0.settings } }

    /// Returns when cancelled, and throws the cause of a `FatalFailure`.
    package func watch() async throws {
        do { try await fatal.value() } catch  where !Task.isCancelled { throw error } catch {}
    }

    /// Stops all components, the last one first.
    package func stop() async {
        state.withLock { $0.isEnding = true }
        _ = await Task { await restart(Set(ComponentName.allCases)) }.value
    }

    // MARK: New settings

    /// Each component in `affected` applies the settings or restarts, and those that are off or have failed try again.
    /// If a component that had not failed before does so now, the old settings come back and its error is thrown.
    /// - Parameter forced: these restart in any case.
    /// - Returns: the running components that were restarted.
    package func reconfigure(
        _ new: Settings, affecting affected: Set<ComponentName>, restarting forced: Set<ComponentName> = []
    ) async throws -> [ComponentName] {
        try await reconfiguring.lock()
        defer { reconfiguring.unlock() }
        // A caller that goes away must not leave the change half done.
        return try await Task {
            let old = settings
            let failed = Set(states.failures.map(\.name))
            let restarted = await adopt(new, affected, forced)
            guard let failure = states.failures.first(where: { !failed.contains($0.name) }) else { return restarted }
            _ = await adopt(old, affected, [])
            throw failure.error
        }.value
    }

    private func adopt(_ new: Settings, _ affected: Set<ComponentName>, _ forced: Set<ComponentName>) async
        -> [ComponentName]
    {
        let old = settings
        let entries = state.withLock { state in
            state.settings = new
            return state.entries
        }
        var restarting = forced
        for entry in entries {
            let name = entry.component.name
            if entry.state.phase == .off || entry.state.phase == .failed { restarting.insert(name) }
            guard affected.contains(name), !forced.contains(name) else { continue }
            if entry.state.phase == .running, (try? await entry.component.apply(new, replacing: old)) == true {
                continue
            }
            restarting.insert(name)
        }
        let restarted = await restart(restarting)
        try? await states.awaitChanges(patience: Self.startPatience, includesRetries: true)
        return restarted
    }

    // MARK: Stopping

    /// Stops the components and those that need them, and lets them start again. Returns those that were running.
    @discardableResult
    private func restart(_ names: Set<ComponentName>) async -> [ComponentName] {
        guard (try? await stopping.lock()) != nil else { return [] }
        defer { stopping.unlock() }
        var chosen: [Entry] = []
        change { state in
            var names = names
            for (index, entry) in state.entries.enumerated() {
                guard names.contains(entry.component.name) || !names.isDisjoint(with: entry.component.needs) else {
                    continue
                }
                names.insert(entry.component.name)
                chosen.append(entry)
                state.entries[index].state.phase = .stopping
            }
        }
        for entry in chosen.reversed() {
            await willStop(entry.component.name)
            entry.task?.cancel()
            await entry.task?.value
        }
        change { state in
            for index in state.entries.indices where state.entries[index].state.phase == .stopping {
                state.entries[index].state.phase = .stopped
            }
        }
        return chosen.filter { $0.state.phase == .running }.map(\.component.name)
    }

    // MARK: Starting

    /// Every change goes through here, so that whatever can start does, and observers see only the result.
    private func change(_ change: (inout State) -> Void) {
        state.withLock { state in
            change(&state)
            var seen: [ComponentName: ComponentStates.State] = [:]
            for index in state.entries.indices {
                if !state.isEnding { advance(&state.entries[index], after: seen, with: state.settings) }
                seen[state.entries[index].component.name] = state.entries[index].state
            }
            states.all.set(seen)
        }
    }

    private func advance(
        _ entry: inout Entry, after earlier: [ComponentName: ComponentStates.State], with settings: Settings
    ) {
        if case .blocked = entry.state.phase { entry.state.phase = .stopped }
        let component = entry.component
        let prerequisites = component.needs + component.follows
        guard entry.state.phase == .stopped, prerequisites.allSatisfy({ earlier[$0]?.hasSettled ?? true }) else {
            return
        }
        if let missing = component.needs.first(where: { earlier[$0]?.phase != .running }) {
            entry.state = ComponentStates.State(phase: .blocked(by: missing))
            return
        }
        entry.state.phase = .starting(since: time.uptime)
        // The component does not work for whichever operation has caused its start.
        entry.task = OperationTable.$current.withValue(nil) { Task { await self.run(component, with: settings) } }
    }

    private func run(_ component: any Component<Settings>, with settings: Settings) async {
        // The change that began this task publishes the states before it lets go, and a component reads those that it needs.
        state.withLock { _ in }
        let name = component.name
        let start = time.uptime
        do {
            try await component.run(with: settings, Startup { self.enter($0, name) })
            enter(.off, name)
        } catch let error as FatalFailure {
            fatal.fulfil(.failure(error.cause))
        } catch {
            guard let pause = fail(name, error, after: time.uptime - start) else { return }
            guard (try? await time.sleep(for: pause)) != nil else { return }
            enter(.stopped, name)
        }
    }

    private func enter(_ phase: ComponentStates.Phase, _ name: ComponentName) {
        var hasRecovered = false
        change(name) { entry in
            entry.state.phase = phase
            guard phase != .stopped else { return }
            hasRecovered = entry.state.error != nil && phase == .running
            entry.state.error = nil
        }
        if hasRecovered { note(Note(.componentRecovered, subject: name.rawValue, "started \(name.title)")) }
    }

    /// Returns the pause before the next attempt; nil if the component is being stopped.
    private func fail(_ name: ComponentName, _ error: any Error, after span: Duration) -> Duration? {
        var before: ComponentStates.State?
        var pause = Duration.zero
        change(name) { entry in
            before = entry.state
            let wasRunning = entry.state.phase == .running
            if wasRunning, span > .seconds(60) { entry.backoff.reset() }
            // An attempt may check a large database, which must not keep the disk busy for good.
            pause = max(entry.backoff.next(), wasRunning ? .zero : min(span * 5, .seconds(3600)))
            entry.state = ComponentStates.State(phase: .failed, error: error)
        }
        guard let before else { return nil }
        let reason = Failure(explaining: error).message
        if before.error.map({ Failure(explaining: $0).message }) != reason {
            note(Note(.componentFailed, subject: name.rawValue, "cannot run \(name.title): \(reason)"))
        }
        if before.phase == .running {
            let components = state.withLock { $0.entries.map(\.component) }
            let dependents = Set(components.filter { $0.needs.contains(name) }.map(\.name))
            Task { await restart(dependents) }
        }
        return pause
    }

    /// Does nothing to a component that is being stopped.
    private func change(_ name: ComponentName, _ edit: (inout Entry) -> Void) {
        change { state in
            guard let index = state.entries.firstIndex(where: { $0.component.name == name }) else { return }
            if state.entries[index].state.phase != .stopping { edit(&state.entries[index]) }
        }
    }
}
