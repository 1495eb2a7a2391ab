import QuloudConfiguration
import QuloudCore
import QuloudOwner
import QuloudRuntime
import QuloudServices
import QuloudSystem

/// The daemon's changes to its own stores.
extension PageAdministration {
    var stores: any StoreAdministration { storeChanges }

    private var storeChanges: StoreChanges {
        StoreChanges(on: node, paths: paths) { [self] in
            try await folders.run(load)
        } edit: { [self] in
            try await edit($0)
        }
    }

    /// Carries out the replacements that the configuration names, also after a restart. Runs until cancelled. A
    /// component could not do this, since it reloads.
    func finishReplacements(of daemon: Node) async {
        let logger = daemon.environment.logger
        let (usual, longest) = (Duration.seconds(2), Duration.seconds(3600))
        var backoff = Backoff(usual, upTo: longest)
        var pause = usual
        while (try? await Task.sleep(for: pause)) != nil {
            pause = usual
            guard let owner = daemon.owner.value?.service else { continue }
            do {
                for new in try await owner.dueReplacements() {
                    let old = try owner.store(named: new).store.replaces ?? ""
                    let mount = (try? owner.store(named: old)).flatMap { DiskMount.installed(on: $0.store.site.place) }
                    _ = try await storeChanges.finishReplacing(by: new) { _ in }
                    guard (try? daemon.owner.value?.service.store(named: old)) == nil else { continue }
                    let text =
                        "it has all the data of store \(old), which was removed"
                        + (mount?.isMounted == false ? " and can be unplugged" : "")
                        + (mount.map { "; \($0.leftoverAdvice)" } ?? "")
                    logger.noting(Note(.ownStoreReplaced, subject: "store \(new)", text))
                }
                backoff.reset()
            } catch {
                guard !Task.isCancelled else { return }
                logger.tellFailure(of: "replacing a store", error)
                pause = error as? Failure == .cancelled ? longest : min(backoff.next(), .seconds(300))
            }
        }
    }
}
