import QuloudCore
import QuloudOwner
import QuloudServices
import QuloudTestKit
import Synchronization

/// Losing the machine, and finding it again.
extension Story {
    @discardableResult
    func recover() async -> RecoverResult? {
        var result = await recover(withoutList: false)
        if case .failure(let error) = result, case RecoverError.unreadable = error, world.isQuiet {
            // Everybody is here and honest now, so the list is gone: what a person does who is told.
            if world.oracle.harm == 0, world.profile.liars.isEmpty {
                world.oracle.violate(.converges, "no list can be read, and nothing happened to any holder")
            }
            result = await recover(withoutList: true)
        }
        guard let done = try? result.get() else { return nil }
        state.withLock { $0.needsRecovery = false }
        if done.isListLost { world.tally.state("recover: without list") }
        world.tally.state("recover: chunks missing", done.missingChunks)
        return done
    }

    func recover(withoutList: Bool) async -> Result<RecoverResult, any Error> {
        let observer = observer(Notes())
        world.oracle.mayHaveForked()
        // As whoever recovers has to: the node is stopped first.
        let isDaemon = owner.endSchedule()
        if isDaemon { owner.crash() }
        let result = await owner.perform("recover") {
            try await $0.recover(withoutList: withoutList, observer: observer)
        }
        ended("recover", result)
        if isDaemon { await owner.beginSchedule() }
        return result
    }

    func loseMachine() async {
        guard !world.profile.isOwnerHolder else { return }
        world.tally.fault("owner's machine lost")
        owner.crash()
        owner.replaceDisk(world.ownerStorage())
        state.withLock { state in
            state.needsRecovery = true
            state.trail.taken = state.trail.kept
        }
        _ = await recover()
    }

    /// A copy of the owner's disk is started on another machine, by mistake, and both work.
    func fork() async {
        guard !hasForked, !world.profile.isOwnerHolder else { return }
        noteFork()
        world.tally.fault("owner runs twice")
        guard
            let copy = try? OwnerProcess(
                "copy of the owner", root: World.ownerRoot, storage: await owner.storage.copy(), tree: files.tree,
                clock: NodeClock(world.scheduler), ownNode: nil, settings: owner.settings,
                on: owner.machine?.copy(named: "copy of the owner"), in: world)
        else { return }
        let side = world.spawn { [self] in _ = await backup(copy) }
        if world.plot({ $0.chance(0.5) }) { files.change() }
        _ = await backup(owner)
        await side.value
        copy.crash()
    }

    /// Two owners who do not know of each other: what one prunes, the other may build upon.
    func noteFork() {
        world.oracle.mayHaveForked()
        let hasPruned = state.withLock { state in
            state.hasForked = true
            return state.hasPruned
        }
        if hasPruned { world.oracle.noteHarm() }
    }
    func notePruning() {
        let hasForked = state.withLock { state in
            state.hasPruned = true
            return state.hasForked
        }
        if hasForked { world.oracle.noteHarm() }
    }
    func note(forgotten snapshot: SnapshotID, _ isForgotten: Bool) {
        state.withLock { state in
            if isForgotten { state.forgotten.insert(snapshot) } else { state.forgotten.remove(snapshot) }
        }
    }

    func keepDisk() async {
        guard state.withLock({ $0.oldDisk == nil }), !world.profile.isOwnerHolder else { return }
        let disk = await owner.storage.copy()
        state.withLock { $0.oldDisk = disk }
    }

    /// An old copy of the owner's disk is started on another machine, and works on, while holders are slow to say what they
    /// keep.
    func relapse() async {
        guard let disk = state.withLock({ $0.oldDisk }) else { return }
        state.withLock { $0.oldDisk = nil }
        noteFork()
        world.tally.fault("old catalog used")
        guard
            let copy = try? OwnerProcess(
                "old copy of the owner", root: World.ownerRoot, storage: disk, tree: files.tree,
                clock: NodeClock(world.scheduler), ownNode: nil, settings: owner.settings,
                on: owner.machine?.copy(named: "old copy of the owner"), in: world)
        else { return }
        world.setHeadsAreSlow(true)
        for _ in 0..<world.plot({ $0.int(1...3) }) {
            files.change()
            _ = await backup(copy)
        }
        world.setHeadsAreSlow(false)
        _ = await copy.perform("witness") { try await $0.askWitnesses() }
        copy.crash()
    }
}
