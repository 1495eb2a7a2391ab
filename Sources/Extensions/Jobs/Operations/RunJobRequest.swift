import QuloudCore
import QuloudCrypto
import QuloudOwner
import QuloudRuntime
import QuloudSearch
import QuloudServices
import QuloudSharing

/// `quloud job run`: has a worker answer a question. Returns the text of the verified proof.
package struct RunJobRequest: Operation {
    package static let name = "run-job"
    package static let fabricNeed = FabricNeed.always
    package static let questionMax = 4096

    package enum Wish: Codable, Sendable, Equatable {
        /// `owner` is the text of a contact card, or a name.
        case ask(String, vault: String, owner: String?)
        /// The id of an earlier order, or its beginning.
        case resume(String)
        /// The whole id of an earlier order on this vault, which is not ordered again.
        case collect(String, vault: String)
    }

    package var wish: Wish
    /// The only worker to ask.
    package var worker: String?
    package var patienceSeconds = 60

    package init(_ wish: Wish) { self.wish = wish }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> JobOutcome<String> {
        let line = FabricLine(try node.owner().context, as: node.host)
        let requester = Requester(
            line: line, tickets: try JobExtension.equipment(of: node).tickets, patience: .seconds(patienceSeconds)
        ) {
            emit(.note(NoteReport(isWarning: $1, isNews: !$1, text: $0)))
        }
        let outcome = try await JobOutcome<String> {
            switch wish {
            case .ask(let question, let vault, let owner):
                guard question.utf8.count <= Self.questionMax else {
                    throw Failure(
                        .usage, "the question is longer than \(Wording.number(Self.questionMax)) bytes",
                        hint: "shorten it")
                }
                let found = try await node.owner().context.unlessBrokerIsAway {
                    try await TermsSearch(line: line, nodes: node.possibleTrustees().sorted()).request(vault, of: owner)
                }
                return try await requester.run(question, under: found.granted(), only: worker).text
            case .collect(let id, let vault):
                return try await node.owner().context.unlessBrokerIsAway {
                    try await requester.collect(id, of: vault).text
                }
            case .resume(let id):
                let ticket = try await requester.ticket(id)
                do {
                    return try await requester.follow(ticket, isNew: false).text
                } catch let error as JobError where error.isOfWorker {
                    requester.tell("ordering the job again: \(error.failure.message)", true)
                    let terms = try await requester.currentTerms(of: ticket)
                    return try await requester.run(
                        ticket.question.text, under: terms, only: worker, except: ticket.order.value.worker
                    ).text
                }
            }
        }
        guard case .failed(let error) = outcome, [.noWorker, .trusteesAway].contains(error.name),
            line.hasMissedBroker.value
        else { return outcome }
        let others = error.name == .noWorker ? "workers" : "trustees"
        throw Failure(
            .fabricUnreachable, "cannot ask the vault's \(others), because the broker is unreachable",
            hint: "try again when the broker host is back")
    }
}

extension TermsSearch.Found {
    fileprivate func granted() throws(JobError) -> VerifiedTerms {
        if let refusal { throw refusal }
        return terms
    }
}

extension Requester {
    fileprivate func collect(_ id: String, of vault: String) async throws -> JobProof {
        let ticket = try await tickets.all().first { $0.key.hex == id }?.value
        guard let ticket, ticket.order.value.vault.utf8.elementsEqual(vault.utf8) else {
            throw Failure(
                .notFound, "this node has no recent job with that id on vault \(vault)",
                hint: "give the whole id, or run the job again")
        }
        return try await follow(ticket, isNew: false)
    }

    /// The policy may have changed since the order.
    fileprivate func currentTerms(of ticket: JobTicket) async throws -> VerifiedTerms {
        let trust = try ticket.terms.verified().trust
        let found = try await TermsSearch(line: line, nodes: trust.trustees).look(trust.vault, of: nil).found
        guard let same = found.first(where: { $0.terms.trust.owner.signingKey == trust.owner.signingKey }) else {
            throw JobError(
                .trusteesAway, "no trustee of the order offers vault \(trust.vault) any more; ask the question again")
        }
        return try same.granted()
    }
}
