import QuloudCore

/// Where tickets come from: the node's own queue, and the lanes.
extension AcceptChunks {
    /// A long pull costs an idle node almost nothing. A short one is soon renewed if the broker loses it.
    private static let idleWait: Duration = .seconds(300)
    private static let busyWait: Duration = .seconds(5)
    /// Well within the time after which the broker delivers a ticket again.
    private static let holdEvery: Duration = .seconds(10)

    /// Runs until cancelled. The broker being away is waited out.
    package func run() async {
        await withTaskCancellationHandler {
            await withTaskGroup(of: Void.self) { group in
                group.addTask { await workLanes() }
                guard context.settings.desks > 1 else {
                    return group.addTask {
                        await workOwnQueue { await drain(.node(context.keys.id), wait: Self.idleWait) }
                    }
                }
                let desks = TicketDesks(count: context.settings.desks)
                group.addTask { await workOwnQueue { await deal(onto: desks) } }
                group.addTask { await hold(desks) }
                for seats in desks.seats {
                    let pace = TicketPace(time: context.time, isLinked: true)
                    for seat in seats { group.addTask { await work(at: seat, of: desks, pace) } }
                }
            }
        } onCancel: {
            grace.begin()
        }
    }

    private func workOwnQueue(_ round: () async -> Result<Int, FabricError>) async {
        var reported: FabricError?
        while !Task.isCancelled {
            guard case .failure(let error) = await round() else {
                reported = nil
                continue
            }
            // Owners' requests may have been missed meanwhile.
            context.lanes.alert()
            if error.kind == .unsuitable, reported == nil {
                reported = error
                context.note(Note(.chunksRefused, "cannot accept chunks from members: \(error)"))
            }
            try? await context.time.sleep(for: .seconds(1))
        }
    }

    /// Open calls are rare: they are what the nodes that were asked did not take. One lane at a time, the one with the most
    /// waiting; a lane with nothing for this node is left to others for a while.
    private func workLanes() async {
        while !Task.isCancelled {
            let waiting = try? await context.fabric.waiting(for: context.keys.id)
            let lane = waiting.flatMap { LaneChoice.choose(waiting: $0, node: context.keys.id) }
            if waiting == nil || lane != nil { context.lanes.alert() }
            if let lane, case .success(let useful) = await drain(.lane(lane), wait: .milliseconds(300)), useful > 0 {
                continue
            }
            await context.lanes.waitForNextLook(draw: context.entropy.unit())
        }
    }

    private func drain(_ address: TicketAddress, wait: Duration) async -> Result<Int, FabricError> {
        await drain(address) { limit, isBusy throws(FabricError) in
            try await context.fabric.tickets(
                from: address, limit: limit, wait: isBusy ? min(wait, Self.busyWait) : wait)
        }
    }

    /// Works on tickets of one address until none come or none are for this node. While one batch is made durable, the
    /// next is fetched. Returns how many chunks were stored or vouched for.
    private func drain(
        _ address: TicketAddress, next: (_ limit: Int, _ isBusy: Bool) async throws(FabricError) -> [Delivery]
    ) async -> Result<Int, FabricError> {
        await withTaskGroup(of: Void.self, returning: Result<Int, FabricError>.self) { group in
            var total = 0
            var finishing = 0
            while !Task.isCancelled {
                let limit = pace.limit(atMost: context.settings.batch)
                let deliveries: [Delivery]
                do throws(FabricError) {
                    deliveries = try await next(limit, total > 0)
                } catch { return total > 0 ? .success(total) : .failure(error) }
                guard !deliveries.isEmpty else { break }
                let batch = await prepare(deliveries, at: address)
                if finishing < context.settings.commitsMax { finishing += 1 } else { await group.next() }
                // Not cancelled with the rest: what is held is finished or handed back before the node stops.
                group.addTask { await Task { await finish(batch) }.value }
                total += batch.useful
                if batch.useful == 0 { break }
                // Several, also one after the other, but not as many as there may be: in a moment there are more.
                if total > 1, deliveries.count < limit {
                    try? await context.time.sleep(for: pace.pause(usually: context.settings.gather))
                }
            }
            await group.waitForAll()
            return .success(total)
        }
    }

    // MARK: Several owners at a time

    /// Takes tickets as they come, so that none waits in the broker's queue behind another owner's.
    private func deal(onto desks: TicketDesks) async -> Result<Int, FabricError> {
        await desks.waitForRoom()
        do throws(FabricError) {
            let deliveries = try await context.fabric.tickets(
                from: .node(context.keys.id), limit: 64, wait: desks.isBusy ? Self.busyWait : Self.idleWait)
            desks.add(deliveries)
            // In a moment there are more, and one pull should bring many.
            if !deliveries.isEmpty { try? await context.time.sleep(for: context.settings.gather / 2) }
            return .success(deliveries.count)
        } catch { return .failure(error) }
    }

    private func work(at seat: Int, of desks: TicketDesks, _ pace: TicketPace) async {
        var own = self
        own.pace = pace
        own.lastFetchBegan = { desks.makeWay(at: seat) }
        while !Task.isCancelled {
            _ = await own.drain(.node(context.keys.id)) { limit, _ in await desks.take(at: seat, limit: limit) }
        }
    }

    /// Keeps the broker from delivering waiting tickets again, and hands them back when the holder stops.
    private func hold(_ desks: TicketDesks) async {
        while !Task.isCancelled {
            await desks.waitForBacklog()
            guard (try? await context.time.sleep(for: Self.holdEvery)) != nil else { break }
            try? await context.fabric.settle(desks.waiting, .working)
        }
        try? await grace.limit { try await context.fabric.settle(desks.waiting, .later(.zero)) }
    }
}
