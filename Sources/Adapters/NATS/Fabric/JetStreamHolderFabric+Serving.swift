import QuloudCore

extension JetStreamHolderFabric {
    package func serve(
        as node: NodeID, answer: @escaping @Sendable (Question) async -> [UInt8]?
    ) async throws(FabricError) {
        let broadcasts = QuestionKind.allCases.filter(\.isBroadcast).map(FabricSubjects.broadcasts)
        let subjects = [FabricSubjects.questions(to: node)] + broadcasts
        let events = link.connection.events()
        let subscriptions = try await subscribe(to: subjects)
        let refusal = await withTaskGroup(of: NATSError?.self) { group -> NATSError? in
            var working = 0
            for subscription in subscriptions {
                working += link.settings.answersAtOnce
                for _ in 0..<link.settings.answersAtOnce {
                    group.addTask { [self] in
                        await work(subscription, answer)
                        return nil
                    }
                }
            }
            group.addTask { await Self.refusal(in: events, of: subjects) }
            while working > 0, let ended = await group.next() {
                working -= 1
                if let refusal = ended {
                    group.cancelAll()
                    return refusal
                }
            }
            group.cancelAll()
            return nil
        }
        report(subscriptions.reduce(0) { $0 + $1.dropped })
        if let refusal { throw FabricError(refusal) }
    }

    package func call<Answer: Sendable>(
        _ node: NodeID, patience: Duration, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable ([UInt8]) -> Answer?
    ) async throws(FabricError) -> Answer? {
        let deadline = ContinuousClock.now + patience
        let subject = FabricSubjects.question(.presence, to: node, from: member)
        let inbox = link.connection.openInbox(for: subject, countMax: 64, bytesMax: 64 << 10)
        do throws(NATSError) {
            try await link.connection.publish(
                subject, reply: inbox.subject,
                payload: MemberSignature.sign(request(ReturnAddress(inbox.subject)), for: subject, by: identity))
            while let message = try await inbox.next(until: deadline) {
                guard !message.saysNobody else { return nil }
                if let answer = accept(message.payload) { return answer }
            }
            return nil
        } catch {
            throw FabricError(error)
        }
    }

    private func subscribe(to subjects: [String]) async throws(FabricError) -> [NATSSubscription] {
        var subscriptions: [NATSSubscription] = []
        do throws(NATSError) {
            for subject in subjects {
                subscriptions.append(
                    try await link.connection.subscribe(
                        subject, pendingCountMax: link.settings.waitingQuestionsMax,
                        pendingBytesMax: link.settings.waitingQuestionBytesMax))
            }
        } catch {
            throw FabricError(error)
        }
        return subscriptions
    }

    /// The server tells of a subscription that it refuses some time later; nil when it refuses none to the end.
    private static func refusal(in events: AsyncStream<NATSEvent>, of subjects: [String]) async -> NATSError? {
        for await event in events {
            if case .permissionDenied(let error) = event, subjects.contains(error.subject) { return error }
        }
        return nil
    }

    private func report(_ dropped: Int) {
        guard dropped > 0 else { return }
        let requests = dropped == 1 ? "1 request" : "\(dropped) requests"
        link.log(Note(.questionsDropped, "dropped \(requests) from other nodes because the queue was full"))
    }

    private func work(
        _ subscription: NATSSubscription, _ answer: @escaping @Sendable (Question) async -> [UInt8]?
    ) async {
        while !Task.isCancelled, let message = try? await subscription.next(until: nil) {
            guard let address = message.reply, ReplyRule.allows(address),
                let kind = FabricSubjects.kind(of: message.subject),
                message.payloadCount <= Limits.messageSizeMax + MemberSignature.count
            else { continue }
            let (request, sender) = MemberSignature.open(message)
            let question = Question(
                kind: kind, request: request, returnAddress: ReturnAddress(address), sender: sender)
            guard let bytes = await answer(question), !Task.isCancelled else { continue }
            guard bytes.count <= link.payloadMax else {
                let text = "dropped a response of \(bytes.count) bytes: the broker's max_payload is \(link.payloadMax)"
                link.log(Note(.questionFailed, subject: message.subject, text))
                continue
            }
            // Unsent answers are asked for again.
            try? await link.connection.publish(address, payload: bytes)
        }
    }
}
