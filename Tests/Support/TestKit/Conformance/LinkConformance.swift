internal import QuloudCore

/// The contracts of `LinkCarrier` and `Link`, rule by rule.
package enum LinkConformance: String, ConformanceRule {
    case bothSidesKnowTheirPeer, anyNodeMayAnswer, wrongNodeLearnsNothing, strangerIsRejected, closedPortRefuses
    case cancelledDialThrows, literalsResolve
    case everySizeArrives, framesKeepTheirOrder, bothSidesSendAtOnce, smallFrameOvertakes, progressRises
    case oversizedFrameIsNotSent, cancelledFrameIsDropped, begunFrameIsFinished
    case closeReachesBothSidesOnce, lastFramesOutliveClose, closeBeforeStartIsReported, closeEndsBlockedSend
    case overfullQueueCloses, releasedLinkCloses, linksOutliveTheListener

    /// Checks this rule with fresh nodes of one network. Throws `ConformanceFailure`, or what the carrier throws.
    package func check(_ make: () throws -> any LinkTestNode) async throws {
        let (dialler, listener, stranger) = (try make(), try make(), try make())
        let member = dialler.id
        let reception = try LinkReception(listener) { $0 == member }
        defer { withExtendedLifetime(reception) {} }
        switch self {
        case .bothSidesKnowTheirPeer, .anyNodeMayAnswer, .wrongNodeLearnsNothing, .strangerIsRejected,
            .closedPortRefuses, .cancelledDialThrows, .literalsResolve:
            try await checkDialling(dialler, reception, stranger: stranger)
        case .everySizeArrives, .framesKeepTheirOrder, .bothSidesSendAtOnce, .smallFrameOvertakes, .progressRises:
            let (near, far) = try await reception.link(from: dialler)
            try await checkFrames(near, far)
        case .oversizedFrameIsNotSent, .cancelledFrameIsDropped, .begunFrameIsFinished:
            let (near, far) = try await reception.link(from: dialler)
            try await checkFailedSends(near, far)
        case .closeReachesBothSidesOnce, .lastFramesOutliveClose, .closeBeforeStartIsReported, .closeEndsBlockedSend,
            .overfullQueueCloses:
            let (near, far) = try await reception.link(from: dialler)
            defer { withExtendedLifetime((near, far)) {} }
            try await checkClosing(near, far)
        case .releasedLinkCloses:
            let far = LinkRecorder(try await farEndAlone(dialler, reception))
            try require(try await far.ending().kind, is: .closed, "the other end")
        case .linksOutliveTheListener:
            let (near, far) = try await reception.link(from: dialler)
            listener.stopListening()
            try await requireArrival([.sample(1, size: 10)], from: near, at: LinkRecorder(far))
        }
    }

    private func checkDialling(
        _ dialler: any LinkTestNode, _ reception: LinkReception, stranger: any LinkTestNode
    ) async throws {
        let (carrier, endpoint, listener) = (dialler.carrier, reception.endpoint, reception.node.id)
        switch self {
        case .bothSidesKnowTheirPeer:
            let (near, far) = try await reception.link(from: dialler)
            try require([near.peer, far.peer], is: [listener, dialler.id], "the peers")
            try require(near.remote, is: endpoint, "the dialled endpoint")
        case .anyNodeMayAnswer:
            try require(try await carrier.dial(endpoint, expecting: nil).peer, is: listener, "the node that answered")
        case .wrongNodeLearnsNothing:
            let found = try await failure { _ = try await stranger.carrier.dial(endpoint, expecting: dialler.id) }
            try require(found, is: .wrongPeer, "dialling another node")
            _ = try await reception.link(from: dialler)
            try require(reception.asked, is: [dialler.id], "the nodes that showed their keys")
        case .strangerIsRejected:
            let found = try await failure {
                let near = LinkRecorder(try await stranger.carrier.dial(endpoint, expecting: listener))
                near.link.post(.sample(1, size: 10))
                throw try await near.ending()
            }
            try require(found, is: .closed, "a stranger's link")
            try require(try await reception.link(from: dialler).far.peer, is: dialler.id, "the first accepted peer")
        case .closedPortRefuses:
            reception.node.stopListening()
            let found = try await failure { _ = try await carrier.dial(endpoint, expecting: listener) }
            try require(found, is: .refused, "dialling a closed port")
        case .cancelledDialThrows:
            let dial = Task { () async throws -> Void in
                withUnsafeCurrentTask { $0?.cancel() }
                _ = try await carrier.dial(endpoint, expecting: listener)
            }
            try require(try await failure { try await dial.value }, is: .closed, "a cancelled dial")
        default:
            for literal in ["192.0.2.1", "2001:db8::1"] {
                let found = await carrier.resolve(literal)
                try require(found.map { $0.description }, is: [literal], "the addresses of a literal")
            }
        }
    }

    private func checkFrames(_ near: any Link, _ far: any Link) async throws {
        switch self {
        case .everySizeArrives:
            let fragment = LinkFrame.fragmentMax
            let sizes: [Int] = [0, 1, fragment, fragment + 1, 2 * fragment, 2 * fragment + 1, LinkFrame.bodyMax]
            let frames = sizes.enumerated().map { LinkFrame.sample(UInt32($0.offset), size: $0.element) }
            let (first, second) = (LinkRecorder(near), LinkRecorder(far))
            try await requireArrival(frames, from: near, at: second)
            try await requireArrival(frames, from: far, at: first)
            try require(second.record.durations.suffix(4).allSatisfy { $0 > .zero }, "a large frame took no time")
        case .framesKeepTheirOrder:
            let frames = (0..<200).map { (number: Int) -> LinkFrame in
                let size: Int = number.isMultiple(of: 10) ? 40_000 : number * 10
                return LinkFrame.sample(UInt32(number), size: size)
            }
            for frame in frames { near.post(frame) }
            let arrived = try await LinkRecorder(far).frames(frames.count)
            try require(arrived.filter { $0.isLarge } == frames.filter { $0.isLarge }, "the large frames differ")
            try require(arrived.filter { !$0.isLarge } == frames.filter { !$0.isLarge }, "the small frames differ")
        case .bothSidesSendAtOnce:
            let (first, second) = (LinkRecorder(near), LinkRecorder(far))
            try await withThrowingTaskGroup(of: Void.self) { group in
                for frame in Self.flood {
                    group.addTask { try await near.send(frame) }
                    group.addTask { try await far.send(frame) }
                }
                try await group.waitForAll()
            }
            for recorder in [first, second] {
                let ids = try await recorder.frames(Self.flood.count).map { $0.id }
                try require(ids.sorted(), is: Self.flood.map { $0.id }, "the frames")
            }
        case .smallFrameOvertakes:
            try await block(near)
            near.post(.sample(99, size: 10))
            let arrived = try await LinkRecorder(far).frames(Self.flood.count + 1)
            try require(arrived.last?.isLarge == true, "the small frame came last")
            try require(arrived.filter { $0.isLarge } == Self.flood, "the large frames differ")
        default:
            let recorder = LinkRecorder(far)
            try await requireArrival([.sample(1, size: 100_000)], from: near, at: recorder)
            try require(far.progress >= 100_000, "received bytes do not count")
            try await eventually { near.progress >= 100_000 }
            near.close()
            _ = try await recorder.ending()
            try require(near.progress >= 100_000 && far.progress >= 100_000, "progress fell at the end")
        }
        withExtendedLifetime((near, far)) {}
    }

    private func checkFailedSends(_ near: any Link, _ far: any Link) async throws {
        let last = LinkFrame.sample(99, size: 40_000)
        switch self {
        case .oversizedFrameIsNotSent:
            let found = try await failure { try await near.send(.sample(1, size: LinkFrame.bodyMax + 1)) }
            try require(found, is: .garbled, "an oversized frame")
            try await requireArrival([last], from: near, at: LinkRecorder(far))
        case .cancelledFrameIsDropped:
            try await block(near)
            let send = Task { try await near.send(.sample(98, size: 40_000)) }
            try await TestTime.pause(for: .milliseconds(20))
            send.cancel()
            try require(try await failure { try await send.value }, is: .closed, "a cancelled send")
            near.post(last)
            let arrived = try await LinkRecorder(far).frames(Self.flood.count + 1)
            try require(arrived == Self.flood + [last], "the frames differ")
        default:
            let send = try await blockedSend(near)
            send.cancel()
            try require(try await failure { try await send.value }, is: .closed, "a cancelled send")
            let recorder = LinkRecorder(far)
            try await near.send(last)
            try await eventually { recorder.record.frames.last?.id == last.id || !recorder.record.endings.isEmpty }
            let arrived = recorder.record.frames
            try require(arrived.count > 1 && arrived.last == last, "the begun frame or the next one is missing")
            try require(arrived.dropLast().allSatisfy { $0 == Self.flood[0] }, "the begun frame differs")
        }
        withExtendedLifetime((near, far)) {}
    }

    private func checkClosing(_ near: any Link, _ far: any Link) async throws {
        let frame = LinkFrame.sample(1, size: 10)
        switch self {
        case .closeReachesBothSidesOnce:
            let recorders = [LinkRecorder(near), LinkRecorder(far)]
            near.close()
            near.close()
            for recorder in recorders {
                try require(try await recorder.ending().kind, is: .closed, "why the link ended")
                recorder.link.close()
                recorder.link.post(frame)
                try require(try await failure { try await recorder.link.send(frame) }, is: .closed, "a late send")
            }
            try require(recorders.map { $0.record.endings.count }, is: [1, 1], "calls of closed")
            try require(recorders.map { $0.record.frames.count }, is: [0, 0], "frames")
        case .lastFramesOutliveClose:
            let frames = [LinkFrame.sample(2, size: 20_000), frame]
            try await near.send(frames[0])
            near.post(frames[1])
            near.close()
            let recorder = LinkRecorder(far)
            _ = try await recorder.ending()
            try require(recorder.record.frames == frames, "the frames differ")
            try require(!recorder.record.hasLateFrame, "a frame came after closed")
        case .closeBeforeStartIsReported:
            near.close()
            try require(try await LinkRecorder(far).ending().kind, is: .closed, "the other end")
            try require(try await LinkRecorder(near).ending().kind, is: .closed, "the end that closed")
        case .closeEndsBlockedSend:
            let send = try await blockedSend(near)
            near.close()
            try require(try await failure { try await send.value }, is: .closed, "a blocked send")
        default:
            let recorder = LinkRecorder(near)
            let full = LinkFrame.sample(1, size: LinkFrame.fragmentMax)
            for _ in 0..<4096 { near.post(full) }
            try require(try await recorder.ending().kind, is: .closed, "why the link ended")
        }
    }
}

// MARK: - Helpers

extension LinkConformance {
    /// More than the buffers of two sockets take, and less than may be posted.
    private static let flood: [LinkFrame] = (0..<7).map { LinkFrame.sample(UInt32($0), size: LinkFrame.bodyMax) }

    /// Posts `flood` on a link whose other end is not started, and returns when the first frame has begun.
    private func block(_ near: any Link) async throws {
        let before = near.progress
        for frame in Self.flood { near.post(frame) }
        try await eventually { near.progress > before + 10_000 }
    }

    /// A task that sends large frames until it fails. Returns when the first has begun.
    private func blockedSend(_ link: any Link) async throws -> Task<Void, any Error> {
        let before = link.progress
        let frame = Self.flood[0]
        let task = Task<Void, any Error> {
            while true { try await link.send(frame) }
        }
        try await eventually { link.progress > before + 10_000 }
        return task
    }

    /// Releases the dialler's end, which was never started, once the other end is there.
    private func farEndAlone(_ dialler: any LinkTestNode, _ reception: LinkReception) async throws -> any Link {
        try await reception.link(from: dialler).far
    }

    private func requireArrival(_ frames: [LinkFrame], from link: any Link, at recorder: LinkRecorder) async throws {
        for frame in frames { try await link.send(frame) }
        try require(try await recorder.frames(frames.count) == frames, "the frames differ")
        withExtendedLifetime(link) {}
    }

    /// The kind of the error that `body` throws; nil if it throws none.
    private func failure(_ body: () async throws -> Void) async throws -> LinkError.Kind? {
        do {
            try await body()
            return nil
        } catch let error as LinkError {
            return error.kind
        }
    }

    /// Only the test's time limit ends the wait.
    private func eventually(_ condition: () -> Bool) async throws {
        while !condition() { try await TestTime.pause(for: .milliseconds(5)) }
    }
}
