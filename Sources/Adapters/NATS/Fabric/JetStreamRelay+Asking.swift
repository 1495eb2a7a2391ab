import QuloudCore

extension JetStreamRelay {
    /// Answers that may wait to be read, for each question: more than one, for not every answer is from whom was asked.
    private static let answersMax = 256
    private static let answerBytesMax = 4 << 20
    private static let broadcastBytesMax = 32 << 20
    /// The server's word that nobody listens can be forged: an answer that comes this soon after it disproves it.
    private static let disproof: Duration = .milliseconds(300)

    package func ask<Answer: Sendable>(
        _ node: NodeID, _ kind: QuestionKind, timeout: Duration, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable (UnsafeRawBufferPointer) -> Answer?
    ) async throws(FabricError) -> Answer {
        let subject = FabricSubjects.question(kind, to: node, from: member)
        while true {
            do throws(FabricError) {
                return try await askOnce(node, kind, on: subject, timeout: timeout, request: request, accept: accept)
            } catch {
                guard error.kind == .nobody, isBack(within: Self.returning) else { throw error }
            }
            try await pause(.milliseconds(500))
        }
    }

    private func askOnce<Answer: Sendable>(
        _ node: NodeID, _ kind: QuestionKind, on subject: String, timeout: Duration,
        request: @Sendable (ReturnAddress) -> [UInt8], accept: @Sendable (UnsafeRawBufferPointer) -> Answer?
    ) async throws(FabricError) -> Answer {
        let deadline = ContinuousClock.now + timeout
        let inbox = asking.openInbox(for: subject, countMax: Self.answersMax, bytesMax: Self.answerBytesMax)
        try await send(request(ReturnAddress(inbox.subject)), to: subject, answersTo: inbox)
        var answers: [Answer] = []
        var isThere = try await gather(from: inbox, until: deadline, { $0.withPayload(accept) }) { answer in
            answers.append(answer)
            return true
        }
        if answers.isEmpty, isThere {
            // What the broker has for us by now comes before this is over; then it is the node that did not answer.
            try await reachBroker()
            let limit = ContinuousClock.now + NATSCore.handingOver
            isThere = try await gather(from: inbox, until: limit, { $0.withPayload(accept) }) { answer in
                answers.append(answer)
                return true
            }
        }
        if let answer = answers.first { return answer }
        try await link.requireMajority()
        let operation = "\(kind.rawValue) request to node \(node.short) failed"
        guard isThere else { throw FabricError(.nobody, "\(operation): the node is offline") }
        throw FabricError(.timeout, "\(operation): no response within \(timeout)")
    }

    package func askAll<Answer: Sendable>(
        _ kind: QuestionKind, patience: Duration, limit: Int, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable ([UInt8]) -> Answer?
    ) async throws(FabricError) -> [Answer] {
        guard limit > 0 else { return [] }
        while isBack(within: Self.joining) { try await pause(.milliseconds(200)) }
        try await link.requireMajority()
        let subject = FabricSubjects.broadcast(kind, from: member)
        let inbox = asking.openInbox(
            for: subject, countMax: max(limit, Self.answersMax), bytesMax: Self.broadcastBytesMax)
        try await send(request(ReturnAddress(inbox.subject)), to: subject, answersTo: inbox)
        // Nobody hears the question before the broker does.
        try await reachBroker()
        let deadline = ContinuousClock.now + patience
        var answers: [Answer] = []
        _ = try await gather(from: inbox, until: deadline, { accept($0.payload) }) { answer in
            answers.append(answer)
            return answers.count == limit
        }
        return answers
    }

    /// A node that is not there may be on its way back: it lost the broker when this side did. So long the answer that nobody
    /// listens says nothing, and so long most need until they are asked all together.
    private static let returning: Duration = .seconds(10)
    private static let joining: Duration = .seconds(2)

    private func isBack(within time: Duration) -> Bool {
        let state = asking.state
        guard state.link == .connected, let moment = state.reconnectedAt else { return false }
        return ContinuousClock.now - moment < time
    }

    private func pause(_ time: Duration) async throws(FabricError) {
        do { try await Task.sleep(for: time) } catch { throw .cancelled }
    }

    private func reachBroker() async throws(FabricError) {
        do throws(NATSError) {
            try await asking.roundTrip()
        } catch {
            throw error.kind == .timeout ? FabricError(.unreachable, error.description) : FabricError(error)
        }
    }

    /// Hands on what is accepted until `isEnough`, or time is up. False when the server said that nobody is there, and
    /// nobody disproved it.
    private func gather<Answer>(
        from inbox: NATSSubscription, until deadline: ContinuousClock.Instant, _ accept: (NATSMessage) -> Answer?,
        isEnough: (Answer) -> Bool
    ) async throws(FabricError) -> Bool {
        var (deadline, isThere) = (deadline, true)
        while let message = try await next(in: inbox, until: deadline) {
            if message.saysNobody {
                (deadline, isThere) = (min(deadline, .now + Self.disproof), false)
            } else if let answer = accept(message) {
                isThere = true
                if isEnough(answer) { break }
            }
        }
        return isThere
    }

    private func send(
        _ message: [UInt8], to subject: String, answersTo inbox: NATSSubscription
    ) async throws(FabricError) {
        try link.checkSize(message, for: subject)
        do throws(NATSError) {
            try await asking.publish(
                subject, reply: inbox.subject, payload: MemberSignature.sign(message, for: subject, by: identity))
        } catch {
            throw FabricError(error)
        }
    }

    private func next(
        in inbox: NATSSubscription, until deadline: ContinuousClock.Instant
    ) async throws(FabricError) -> NATSMessage? {
        do throws(NATSError) {
            return try await inbox.next(until: deadline)
        } catch {
            throw FabricError(error)
        }
    }
}

extension NATSMessage {
    /// The server's word that nobody listens on the subject asked.
    var saysNobody: Bool { payloadCount == 0 && status == 503 }
}
