import QuloudCore
import QuloudLinks
import QuloudOwner
import QuloudTestKit

/// Causes troubles at the medium, the broker or the link. Errors are those that the real adapters throw.
extension TestDestination {
    /// What ends a trouble.
    typealias Remedy = @Sendable () -> Void

    private static let spinUp: Duration = .seconds(12)
    private static let slowCall: Duration = .seconds(15)
    private static let slowMessage: Duration = .seconds(4)
    /// It misses the 0.7 s for which everybody is heard. A peer that takes over 3.7 s counts as offline.
    private static let slowAnnouncement: Duration = .seconds(1.5)
    private static let forbidden = BlobStoreError(
        .absent, "HTTP 403 AccessDenied; check the key, its permissions and the bucket's quota", cause: .refused)
    private static let unconnected = BlobStoreError(
        .absent, "Could not connect; check the network and the endpoint", cause: .unreachable)
    private static let overQuota = BlobStoreError(.full, "HTTP 507 QuotaExceeded; the bucket is full; raise its quota")
    private static let noSpace = BlobStoreError(.full, "No space left on device")
    private static let readOnly = BlobStoreError(.degraded, "Read-only file system", cause: .readOnly)
    private static let denied = BlobStoreError(.failed, "Permission denied", cause: .refused)
    private static let unreadable = BlobStoreError(.failed, "Input/output error", cause: .unreadable)

    private var clock: NodeClock { network.stage.clock }

    func cause(_ trouble: DestinationTrouble, for owner: NodeID) -> Remedy {
        switch trouble {
        case .state(let state): cause(state, for: owner)
        case .hungVolume: strike { _ in .hang }
        case .crawling: strike { _ in .delay(.seconds(1)) }
        case .unreadable(let file): strike { Self.reads(file, $0) ? .fail(Self.unreadable) : nil }
        case .slow(let stage): delay(stage, for: owner)
        }
    }

    private func cause(_ state: DestinationState, for owner: NodeID) -> Remedy {
        switch state {
        case .ready: {}
        case .busy: makeBusy()
        case .away: takeAway()
        case .unresponsive: freeze(for: owner)
        case .full: fill()
        case .readOnly: makeReadOnly()
        case .emptied: empty()
        case .refused: refuse()
        }
    }

    private func strike(_ effect: @escaping @Sendable (MediumFaults.Call) -> MediumFaults.Effect?) -> Remedy {
        impose(MediumFaults.Rule(effect: effect))
    }

    private func impose(_ rule: MediumFaults.Rule) -> Remedy {
        faults.set(rule)
        return { [faults] in faults.set(MediumFaults.Rule()) }
    }

    /// The first call wakes a disk, or begins the 503s that a bucket's adapter waits out.
    private func makeBusy() -> Remedy {
        let end = Latest<Duration?>(nil)
        return strike { [clock] _ in
            end.update { $0 = $0 ?? clock.uptime + Self.spinUp }
            guard let left = end.value.map({ $0 - clock.uptime }), left > .zero else { return nil }
            return .delay(left)
        }
    }

    private func takeAway() -> Remedy {
        switch route {
        case .bucket, .remote: return strike { $0 == .openIndex ? nil : .fail(Self.unconnected) }
        case .disk:
            store?.place.setPlugged(false)
            return { [store] in store?.place.setPlugged(true) }
        case .linkedMember, .relayedMember, .stranger:
            attachment?.setOffline(true)
            return { self.attachment?.setOffline(false) }
        }
    }

    /// A frozen peer keeps its connections.
    private func freeze(for owner: NodeID) -> Remedy {
        let thaw = strike { $0 == .openIndex ? nil : .hang }
        guard !route.isStore else { return thaw }
        network.intercept { [id] in $0.sender == id ? .drop : .pass }
        network.links.network.stall(between: owner, and: id)
        return { [network, id] in
            thaw()
            network.intercept { _ in .pass }
            network.links.network.mend(between: owner, and: id)
        }
    }

    /// Not one byte is free, until something is deleted.
    private func fill() -> Remedy {
        let capacity = blobs.usedBytes
        let free: @Sendable () -> Int64 = { [blobs] in max(0, capacity - blobs.usedBytes) }
        let error = route.isServer ? Self.overQuota : Self.noSpace
        var rule = MediumFaults.Rule(freeBytes: free)
        rule.effect = { call in
            guard case .write(let bytes) = call, bytes > free() else { return nil }
            return .fail(error)
        }
        return impose(rule)
    }

    private func makeReadOnly() -> Remedy {
        switch route {
        case .bucket, .remote: return strike { $0.changesStore ? .fail(Self.forbidden) : nil }
        case .disk:
            let effect: @Sendable (MediumFaults.Call) -> MediumFaults.Effect? = {
                $0.changesStore ? .fail(Self.readOnly) : nil
            }
            return impose(MediumFaults.Rule(effect: effect, writeObstacle: "it is mounted read-only"))
        case .linkedMember, .relayedMember, .stranger:
            // A blob store takes nothing more after a failed write, until the daemon opens it again.
            let hasFailed = Latest(false)
            let remount = strike { call in
                if call.changesStore { hasFailed.set(true) }
                return call.changesStore || call == .measure && hasFailed.value ? .fail(Self.readOnly) : nil
            }
            return {
                remount()
                self.start()
            }
        }
    }

    /// The remedy puts the files back.
    private func empty() -> Remedy {
        let absent = BlobStoreError(.absent, "the store is no longer there")
        let putBack = strike { [.identify, .identifyFileSystem, .openIndex].contains($0) ? nil : .fail(absent) }
        guard let place = store?.place else { return putBack }
        let content = place.content
        place.change { ($0.id, $0.files) = (nil, [:]) }
        return {
            place.change { ($0.id, $0.files) = (content.id, content.files) }
            putBack()
        }
    }

    private func refuse() -> Remedy {
        switch route {
        case .bucket, .remote: return strike { $0 == .openIndex ? nil : .fail(Self.forbidden) }
        case .disk: return strike { $0 == .openIndex ? nil : .fail(Self.denied) }
        case .stranger:
            network.hostFault.set(.refusing)
            network.openAccount.setReachable(false)
            return { [network] in
                network.hostFault.set(nil)
                network.openAccount.setReachable(true)
            }
        case .linkedMember, .relayedMember:
            // It was upgraded to a protocol that the owner does not speak, apart from the greeting.
            start(as: NodeProfile(version: "9.0.0", protocols: 7...9, features: []))
            network.intercept { [id] in $0.sender == id && $0.kind != .answer(.hello) ? .drop : .pass }
            return {
                self.network.intercept { _ in .pass }
                self.start()
            }
        }
    }

    private static func reads(_ file: DestinationTrouble.File, _ call: MediumFaults.Call) -> Bool {
        switch file {
        case .marker: call == .identify
        case .key: call == .readFile(StoreKeyFile.names[0])
        case .keyCopy: call == .readFile(StoreKeyFile.names[1])
        case .head: if case .readFile(let name) = call { name.hasPrefix("heads/") } else { false }
        case .headList: call == .listFiles
        case .pack: call == .readPack
        case .packList: call == .listPacks
        case .index: call == .openIndex
        }
    }

    private func delay(_ stage: DestinationTrouble.Stage, for owner: NodeID) -> Remedy {
        switch stage {
        case .dial:
            let (links, id) = (network.links.network, id)
            links.stall(between: owner, and: id)
            let stall = Task { [clock] in
                try? await clock.sleep(for: Self.slowCall)
                links.mend(between: owner, and: id)
            }
            return { stall.cancel() }
        case .greeting:
            network.links.network.intercept { [id] crossing in
                guard crossing.from == id, case .hello? = try? LinkMessage.parse(crossing.frame) else { return .pass }
                return .delay(Self.slowMessage)
            }
            return { [network] in network.links.network.intercept { _ in .pass } }
        case .announcement: return delayAnswers(to: .announce, by: Self.slowAnnouncement)
        case .head: return route.isStore ? delayCalls(reading: .head) : delayAnswers(to: .head, by: Self.slowMessage)
        case .hostList:
            network.hostFault.set(.slow(Self.slowMessage))
            return { [network] in network.hostFault.set(nil) }
        case .marker: return delayCalls(reading: .marker)
        case .key: return delayCalls(reading: .key)
        case .index: return delayCalls(reading: .index)
        case .listing: return delayCalls(reading: .packList)
        case .writeCheck: return strike { $0 == .checkWriting ? .delay(Self.slowCall) : nil }
        }
    }

    private func delayCalls(reading file: DestinationTrouble.File) -> Remedy {
        strike { Self.reads(file, $0) ? .delay(Self.slowCall) : nil }
    }

    private func delayAnswers(to kind: QuestionKind, by delay: Duration) -> Remedy {
        network.intercept { [id] in $0.kind == .answer(kind) && $0.node == id ? .delay(delay) : .pass }
        return { [network] in network.intercept { _ in .pass } }
    }
}
