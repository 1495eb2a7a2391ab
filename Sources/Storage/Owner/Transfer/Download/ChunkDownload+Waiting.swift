import QuloudCore

/// The last resorts, for a chunk that no destination has returned when first asked.
extension ChunkDownload {
    private static var unlistedMax: Int { 32 }

    /// - Parameter searches: asks all peers who has it.
    mutating func persist(searches: Bool) async throws -> Value? {
        let (now, usual) = (context.time.uptime, Locator(context).patience(for: 1))
        let expected = destinations.table.expectedAnswers
        // A delegate may have replaced the silent holders, so others are looked for before those are waited for.
        if searches, known.contains(where: { isCounting($0) && destinations[$0].downloadWait.isSilent(at: now) }),
            let found = try? await locate(answers: expected, within: usual),
            let value = try await ask(located: found.filter { !known.contains($0) })
        {
            return value
        }
        for node in known where mayHaveIt(node) && !isSuspectedSlow(node) {
            guard let timeout = try await retryTimeout(for: node) else { continue }
            if let value = try await ask(node, within: timeout) { return value }
        }
        if searches, let value = try await search(expecting: expected, within: usual) { return value }
        if let value = try await askBusy() { return value }
        for node in known where isCounting(node) && isSuspectedSlow(node) && !hasRefused(node) {
            if let value = try await askSlow(node) { return value }
        }
        guard searches, networkError == nil else { return nil }
        // The chunk is not lost because those that could be asked do not have it.
        if beginWaitingForUnasked() { return try await persist(searches: true) }
        context.faults.noteFailure()
        return nil
    }

    private func isSuspectedSlow(_ node: NodeID) -> Bool { destinations[node].downloadWait.slowness == .suspected }

    /// nil if the destination is not worth asking now.
    private func retryTimeout(for node: NodeID) async throws -> Duration? {
        let record = destinations[node]
        switch record.downloadWait.retry(at: context.time.uptime, forWorkSince: workStart) {
        case .within(let budget): return record.kind.lastDownloadTimeout(within: budget)
        case .notNow: return nil
        case .probe:
            destinations.apply(.download(.probed), to: node)
            return try await isFrozen(node) ? nil : DownloadWait.first
        case .afresh(let ifAlive):
            let isFrozen = ifAlive ? try await isFrozen(node) : false
            destinations.apply(.download(isFrozen ? .probed : .restarted), to: node)
            return isFrozen ? nil : record.kind.lastDownloadTimeout(within: DownloadWait.second)
        }
    }

    /// Whether it is connected and does not answer a greeting. A holder of release 0.2 answers none.
    private func isFrozen(_ node: NodeID) async throws(CatalogError) -> Bool {
        guard await Greeting(context).isUnresponsive(node) else { return false }
        return try await context.profiles()[node]?.version != ProgramVersion.unnumbered
    }

    /// Asks all peers who has it. At first nobody is waited for who did not answer lately, but strangers may have used up
    /// those answers.
    private mutating func search(expecting expected: Int?, within usual: Duration) async throws -> Value? {
        var rounds: [(answers: Int?, span: Duration)] = expected == nil ? [] : [(expected, usual)]
        rounds.append((nil, usual))
        // Whoever reads what somebody else owns knows no holder, and has nothing but their answers.
        if context.isReader { rounds.append((nil, context.settings.placement.headPatience)) }
        for (answers, span) in rounds {
            do {
                let found = try await locate(answers: answers, within: span)
                let promising = found.filter { !hasRefused($0) && !(isCounting($0) && isSuspectedSlow($0)) }
                if let value = try await ask(located: promising) { return value }
            } catch let error as FabricError {
                try Task.checkCancellation()
                networkError = error
            }
        }
        return nil
    }

    /// The peers that say now that they have the chunk.
    private func locate(answers: Int?, within span: Duration) async throws -> [NodeID] {
        guard networkError == nil else { return [] }
        let receipts = try await Locator(context).find([chunk], answers: answers, within: span).receipts[chunk.id] ?? []
        context.seenLeases.note(receipts, now: context.time.now)
        return receipts.map(\.receipt.node)
    }

    /// Node ids are free, so peers that the catalog does not name cost little if they are silent, and only once for all
    /// chunks of a piece of work.
    private mutating func ask(located nodes: [NodeID]) async throws -> Value? {
        func isAwaited(_ node: NodeID) -> Bool { destinations[node].recovery == .awaited }
        let unlisted = nodes.filter { node in
            !known.contains(node) && (isAwaited(node) || !destinations[node].downloadWait.hasTimedOut(since: workStart))
        }
        let drawn = unlisted.map { (draw: context.entropy.unit(), node: $0) }.sorted { $0.draw < $1.draw }.map(\.node)
        let turns =
            nodes.filter(known.contains).map { ($0, DownloadWait.second) }
            + drawn.prefix(Self.unlistedMax).map { ($0, isAwaited($0) ? DownloadWait.budget : DownloadWait.first) }
        for (node, timeout) in turns {
            if let value = try await ask(node, within: timeout) { return value }
        }
        return nil
    }

    /// Asks again, until their deadlines, the destinations that could not read it and the stores that are being opened.
    private mutating func askBusy() async throws -> Value? {
        let start = context.time.uptime
        var hasWaited = false
        while true {
            let now = context.time.uptime
            let opening = closed.filter { destinations[$0].state == .busy || context.stores[$0]?.attached != nil }
            let pauses = busy.union(opening).sorted().compactMap { node -> (node: NodeID, pause: Duration)? in
                let record = destinations[node]
                guard record.mayRead, now - start < record.kind.busyDeadline else { return nil }
                return record.busyPause(at: now).map { (node, $0) }
            }
            guard let pause = pauses.map(\.pause).min() else {
                // After a wait in vain, peers are asked what is wrong with their stores. The download fails either way.
                if hasWaited, !busy.isEmpty { _ = try? await StoreCheck(context).run(busy, asksUnknown: true) }
                // A look finds the same out for an own store, and a bucket's next one may be minutes away.
                if hasWaited, !busy.isDisjoint(with: context.stores.ids) { await context.stores.lookAgain.value() }
                return nil
            }
            hasWaited = true
            try await context.time.sleep(for: pause)
            for (node, _) in pauses {
                if let value = try await ask(node, within: DownloadWait.first) { return value }
            }
        }
    }

    /// Lets the line of a peer drain that may be slow, and then gives it the time that the slowest would need. One chunk
    /// does so for all: after it, the peer's pace is known or it is taken to be frozen.
    private mutating func askSlow(_ node: NodeID) async throws -> Value? {
        guard networkError == nil else { return nil }
        let (gate, usual) = (destinations.trialGate(of: node), DownloadWait.second)
        try await gate.enter(Limits.sealedChunkSizeMax)
        defer { gate.leave(Limits.sealedChunkSizeMax) }
        guard isSuspectedSlow(node) else {
            return destinations[node].downloadWait.slowness == .ruledOut ? nil : try await ask(node, within: usual)
        }
        let text =
            "waiting for \(context.name(of: node)), which is slow or frozen; no other holder has returned the data"
        context.broker.tell(Note(.holderSlow, text))
        while context.time.uptime < destinations[node].downloadWait.backlogEnd + DownloadWait.first,
            await Greeting(context).isUnresponsive(node)
        {
            try await context.time.sleep(for: .seconds(5))
        }
        if try await !isFrozen(node),
            let value = try await ask(node, within: usual + DownloadWait.timeOnSlowestLine(expectedBytes))
        {
            return value
        }
        try Task.checkCancellation()
        // A broker outage blames nobody.
        if isSuspectedSlow(node), !isIncomplete, networkError == nil {
            destinations.apply(.download(.waitedInVain), to: node)
        }
        return nil
    }
}
