import QuloudCore

extension LinkedOwnerFabric {
    private typealias Place = ChunkOffers.Place

    package func publish(_ sealed: [UInt8], as chunk: ChunkID, in mailbox: MailboxID) async throws(FabricError) {
        guard sealed.count <= Limits.sealedChunkSizeMax else {
            throw FabricError(.tooLarge, "cannot upload a chunk of \(sealed.count) bytes")
        }
        offers.add(sealed, at: Place(mailbox: mailbox, chunk: chunk))
    }

    package func has(_ chunk: ChunkID, in mailbox: MailboxID) async throws(FabricError) -> Bool {
        if offers[Place(mailbox: mailbox, chunk: chunk)]?.isOnRelay == false { return true }
        return try await relay.has(chunk, in: mailbox)
    }

    package func free(_ chunks: [ChunkID], in mailbox: MailboxID) async {
        let relayed = offers.remove(chunks, in: mailbox)
        if !relayed.isEmpty { await relay.free(relayed, in: mailbox) }
    }

    package func publish(_ tickets: [Ticket]) async throws(FabricError) {
        let requests = tickets.flatMap { Instalment.unverified($0.request).map(\.request) }
        await link(to: Set(requests.compactMap(\.node)))
        var relayed: [Place] = []
        for request in requests {
            let place = Place(mailbox: request.mailbox, chunk: request.chunk)
            if let holder = request.node, let session = links.holderSession(holder),
                offers.trusts(holder, with: place, now: links.time.uptime)
            {
                session.watch()
            } else if !relayed.contains(place) {
                relayed.append(place)
            }
        }
        try await putOnRelay(relayed)
        // Before the tickets leave, since a holder may ask before the broker has confirmed them.
        for request in requests {
            offers.change(Place(mailbox: request.mailbox, chunk: request.chunk)) { offer in
                if let holder = request.node { offer.addressees.insert(holder) }
                // The nodes that a piece must avoid hold other pieces.
                if request.group == StoreRequest.noGroup { offer.earlier = request.excluded }
            }
        }
        try await relay.publish(tickets)
    }

    private func link(to holders: Set<NodeID>) async {
        await withTaskGroup(of: Void.self) { [links] group in
            for holder in holders.sorted() where links.holderSession(holder) == nil {
                group.addTask { _ = await links.holderSession(holder, waiting: .ifPromising) }
            }
        }
    }

    /// A few at a time, so that the line does not idle while the broker confirms one.
    private func putOnRelay(_ places: [Place]) async throws(FabricError) {
        let failure = await withTaskGroup(of: FabricError?.self) { group -> FabricError? in
            for (number, place) in places.enumerated() {
                if number >= 3, let failure = await group.next() ?? nil { return failure }
                group.addTask { [self] in
                    do throws(FabricError) { try await putOnRelay(place) } catch { return error }
                    return nil
                }
            }
            for await case let failure? in group { return failure }
            return nil
        }
        if let failure { throw failure }
    }

    private func putOnRelay(_ place: Place) async throws(FabricError) {
        guard let turn = offers[place]?.relaying else { return }
        do { try await turn.lock() } catch { throw FabricError(.failed, "cancelled") }
        defer { turn.unlock() }
        guard let offer = offers[place], !offer.isOnRelay else { return }
        do {
            try await pass(offer.sealed.count, in: place.mailbox, except: links.settings.relayLimits()?.up)
        } catch { throw FabricError(.failed, "cancelled") }
        offers.change(place) { $0.wasRelayed = true }
        do throws(FabricError) {
            try await relay.publish(offer.sealed, as: place.chunk, in: place.mailbox)
            offers.change(place) { $0.isOnRelay = true }
        } catch {
            // Other bytes lie there. Holders reject them, and the next ticket tries again.
            guard error.kind == .occupied else { throw error }
        }
        // It was freed meanwhile, perhaps before it arrived.
        if offers[place] == nil { await relay.free([place.chunk], in: place.mailbox) }
    }

    package func pass(_ bytes: Int, in mailbox: MailboxID, except applied: RateLimit? = nil) async throws {
        for limit in offers.limits(of: mailbox) where limit !== applied { try await limit.pass(bytes) }
    }

    private func letOthersGoAhead(of holder: NodeID, at place: Place) async throws {
        let (time, began) = (links.time, links.time.uptime)
        while offers.awaited(before: holder, at: place, waited: time.uptime - began, now: time.uptime)
            .contains(where: { links.holderSession($0) != nil })
        {
            try await time.sleep(for: .milliseconds(50))
        }
    }

    /// Responds to a holder's request for a chunk.
    func supply(_ request: ChunkRequest, _ id: UInt32, on session: LinkSession) async {
        let place = Place(mailbox: request.mailbox, chunk: request.chunk)
        if request.source == .anyAfterOthers, !session.isLocal {
            do { try await letOthersGoAhead(of: session.peer, at: place) } catch { return }
        }
        guard let way = offers.way(for: request, from: session.peer, isLocal: session.isLocal, now: links.time.uptime),
            let sealed = offers[place]?.sealed
        else { return await session.respond(.directions(.unknown), to: id) }
        if case .holders(let holders) = way { return await session.respond(.directions(.holders(holders)), to: id) }
        await offers.uploading(place, to: session.peer) {
            // A broker that is full or away is no reason to withhold the chunk.
            if way == .relay, (try? await putOnRelay(place)) != nil, offers[place]?.isOnRelay == true {
                return await session.respond(.directions(.relay), to: id)
            }
            guard !session.isLocal else { return await session.respond(.answer(sealed), to: id) }
            // On a slow line, the chunks of a run that has ended would hold up the next run for minutes.
            let isSent = await offers.whileOffered(place) { [self] in
                do { try await pass(sealed.count, in: place.mailbox) } catch { return }
                await session.respond(.answer(sealed), to: id)
            }
            if !isSent, !Task.isCancelled { await session.respond(.directions(.unknown), to: id) }
        }
    }
}
