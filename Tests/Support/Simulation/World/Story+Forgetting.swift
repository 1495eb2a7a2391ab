import QuloudCore
import QuloudOwner
import QuloudServices

/// The owner forgets snapshots, has holders let go of what they needed, changes its mind, and its keys.
extension Story {
    func forget() async {
        guard let snapshots = try? await owner.context().catalog.snapshots(),
            let snapshot = world.plot({ $0.one(of: snapshots) })
        else { return }
        // Whatever becomes of it: nobody may count on the snapshot any more.
        note(forgotten: snapshot.id, true)
        let observer = observer(Notes())
        let result = await owner.perform("forget") { try await $0.forget([snapshot.id], observer: observer) }
        ended("forget", result)
        if world.plot({ $0.chance(0.5) }) { await prune() }
    }

    func prune() async {
        notePruning()
        let observer = observer(Notes())
        let result = await owner.perform("prune") { try await $0.prune(isDry: false, observer: observer) }
        ended("prune", result)
        world.tally.state("prune: chunks let go", (try? result.get())?.chunks ?? 0)
        let releases = await owner.perform("release") { try await $0.release() }
        guard let done = try? releases.get() else { return }
        world.tally.state("release: released", done.released)
        world.tally.state("release: guarded", done.guarded)
    }

    func undelete() async {
        guard let forgotten = try? await owner.context().catalog.forgotten(),
            let snapshot = world.plot({ $0.one(of: forgotten) })?.snapshot
        else { return }
        let observer = observer(Notes())
        let result = await owner.perform("undelete") { try await $0.bringBack(snapshot, observer: observer) }
        ended("undelete", result)
        guard let missing = try? result.get() else {
            // Part of it may be in the catalog, and gone.
            return world.oracle.noteHarm()
        }
        if missing > 0 {
            world.tally.state("undelete: chunks missing", missing)
            world.oracle.noteHarm()
        } else {
            note(forgotten: snapshot.id, false)
        }
    }

    /// New keys, sometimes for what is there, too. Whatever interrupts it, every snapshot can be restored.
    func rotate() async {
        let takesEarlier = world.plot { $0.chance(0.7) }
        let observer = observer(Notes())
        let result = await owner.perform("rotate") {
            try await $0.rotate(KeyRing.usual, takingEarlier: takesEarlier, observer: observer)
        }
        ended("rotate", result)
        guard takesEarlier, (try? result.get()) != nil else { return }
        let moved = await owner.perform("reseal") { try await $0.reseal(KeyRing.usual, observer: observer) }
        ended("reseal", moved)
        world.tally.state("reseal: snapshots moved", (try? moved.get())?.snapshots ?? 0)
        world.tally.state("reseal: chunks missing", (try? moved.get())?.missing ?? 0)
        for snapshot in (try? await owner.context().catalog.snapshots()) ?? [] { await noteNeeds(of: snapshot, owner) }
    }

    /// 10: what a snapshot needs is known from now on to whoever watches what is let go.
    func noteNeeds(of snapshot: Snapshot, _ owner: OwnerProcess) async {
        let result = await owner.perform("check") { try await Self.chunks(of: snapshot, $0.context) }
        if let chunks = try? result.get() { world.oracle.needs(manifest: snapshot.manifest.id, Set(chunks)) }
    }
}
