import QuloudCore
import QuloudRuntime

extension LinkChannel {
    private typealias Place = ChunkOffers.Place

    package func open(_ mailbox: MailboxID, limits: [RateLimit]) async throws(FabricError) {
        try await relay.open(mailbox, limits: limits)
    }

    package func offer(_ made: [Offer], in mailbox: MailboxID) async throws(FabricError) -> Set<ChunkID> {
        let chunks = made.chunks
        let lost = try await relay.keep(chunks, in: mailbox)
        for chunk in chunks {
            offers.add(chunk, at: Place(mailbox: mailbox, chunk: chunk.id), isLost: lost.contains(chunk.id))
        }
        await link(to: Set(made.compactMap(\.holder)))
        var relayed: [ChunkID] = []
        for offer in made {
            for chunk in offer.chunks {
                if let holder = offer.holder, let session = links.holderSession(holder),
                    offers.trusts(holder, with: Place(mailbox: mailbox, chunk: chunk.id), now: links.time.uptime)
                {
                    session.watch()
                    session.announce(.stream)
                } else if !relayed.contains(chunk.id) {
                    relayed.append(chunk.id)
                }
            }
        }
        try await putOnRelay(relayed, in: mailbox)
        // Before the tickets leave, since a holder may ask before the broker has confirmed them.
        for offer in made {
            guard let holder = offer.holder else { continue }
            for chunk in offer.chunks {
                offers.change(Place(mailbox: mailbox, chunk: chunk.id)) { $0.addressees.insert(holder) }
            }
        }
        try await relay.send(made.map(\.ticket))
        return lost
    }

    package func receipts(in mailbox: MailboxID, limit: Int, wait: Duration) async throws(FabricError) -> [[UInt8]] {
        try await relay.receipts(in: mailbox, limit: limit, wait: wait)
    }

    package func withdraw(_ chunks: [ChunkID], in mailbox: MailboxID) async {
        offers.remove(chunks, in: mailbox)
        await relay.withdraw(chunks, in: mailbox)
    }

    package func close(_ mailbox: MailboxID) async {
        offers.close(mailbox)
        await relay.close(mailbox)
    }

    private func link(to holders: Set<NodeID>) async {
        await withTaskGroup(of: Void.self) { [links] group in
            for holder in holders.sorted() where links.holderSession(holder) == nil {
                group.addTask { _ = await links.holderSession(holder, waiting: .ifPromising) }
            }
        }
    }

    private func putOnRelay(_ chunks: [ChunkID], in mailbox: MailboxID) async throws(FabricError) {
        defer {
            for chunk in chunks where relay.has(chunk, in: mailbox) {
                offers.change(Place(mailbox: mailbox, chunk: chunk)) { $0.isOnRelay = true }
            }
        }
        try await relay.upload(chunks, in: mailbox, except: links.settings.relayLimits()?.up)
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
            if way == .relay, (try? await putOnRelay([place.chunk], in: place.mailbox)) != nil,
                offers[place]?.isOnRelay == true
            {
                return await session.respond(.directions(.relay), to: id)
            }
            guard !session.isLocal else { return await session.respond(.answer(sealed), to: id) }
            // On a slow line, the chunks of a run that has ended would hold up the next run for minutes.
            let isSent = await offers.whileOpen(place.mailbox) { [self] in
                do { try await relay.pass(sealed.count, in: place.mailbox) } catch { return }
                await session.respond(.answer(sealed), to: id)
            }
            if !isSent, !Task.isCancelled { await session.respond(.directions(.unknown), to: id) }
        }
    }

    /// Responds to a holder's request for several chunks, one after the other.
    func stream(_ request: StreamRequest, _ id: UInt32, on session: LinkSession) async {
        let responses = request.responses(to: id)
        let done = Latest(0)
        _ = await offers.whileOpen(request.mailbox) { [self] in
            for response in responses {
                await send(Place(mailbox: request.mailbox, chunk: response.chunk), response.id, on: session)
                guard !Task.isCancelled else { return }
                done.update { $0 += 1 }
            }
        }
        guard !Task.isCancelled else { return }
        for response in responses.dropFirst(done.value) {
            await session.respond(.directions(.unknown), to: response.id)
        }
    }

    private func send(_ place: Place, _ id: UInt32, on session: LinkSession) async {
        let request = ChunkRequest(chunk: place.chunk, mailbox: place.mailbox, source: .owner, relay: .unknown)
        guard offers.way(for: request, from: session.peer, isLocal: session.isLocal, now: links.time.uptime) == .bytes,
            let sealed = offers[place]?.sealed
        else { return await session.respond(.directions(.unknown), to: id) }
        await offers.uploading(place, to: session.peer) {
            do { if !session.isLocal { try await relay.pass(sealed.count, in: place.mailbox) } } catch { return }
            await session.respond(.answer(sealed), to: id)
        }
    }
}
