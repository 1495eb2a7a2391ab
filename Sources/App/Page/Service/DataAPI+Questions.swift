import QuloudCore
import QuloudJobs
import QuloudSearch
import QuloudServices

/// The routes that ask a vault, through its index or through a worker.
extension DataAPI {
    private struct AttestedAnswer: Encodable {
        let job: String
        let answer: String?
        let worker: String
        let owner: String
        let ownerWords: [String]
        let isTPMVerified: Bool
        let isWitnessed: Bool
        let skippedFiles: Int
        let proof: String

        init(_ proof: JobProof) throws(JobError) {
            let proven = try proof.check()
            job = proven.job
            answer = proven.answer
            worker = proven.worker
            owner = proven.owner
            ownerWords = proven.ownerWords
            isTPMVerified = proven.isTPMVerified
            isWitnessed = proven.doubt == nil
            skippedFiles = proven.skippedFiles
            self.proof = proof.text
        }
    }

    func ask() async throws -> HTTPResponse {
        struct Body: Decodable { let question: String, answer: Bool? }
        let body = try request.json(Body.self)
        let asking = AskVaultRequest(route.subject, try Self.checked(body.question), answers: body.answer ?? true)
        return .json(try await node.perform(asking) { _ in })
    }

    func runJob() async throws -> HTTPResponse {
        struct Body: Decodable { let question: String, owner: String?, worker: String? }
        let body = try request.json(Body.self)
        var job = RunJobRequest(.ask(try Self.checked(body.question), vault: route.subject, owner: body.owner))
        job.worker = body.worker
        return try await respond(to: job) { .json(try AttestedAnswer($0)) }
    }

    func proof(of job: String) async throws -> HTTPResponse {
        let hidden = Set(String(decoding: request.query["hide"] ?? [], as: UTF8.self).split(separator: ","))
        guard hidden.isSubset(of: ["question", "answer"]) else {
            throw Failure(.usage, "\"hide\" must be question, answer, or both with a comma between them")
        }
        return try await respond(to: RunJobRequest(.collect(job, vault: route.subject))) { whole in
            var proof = whole
            if hidden.contains("question") { proof.question = nil }
            if hidden.contains("answer") { proof.answer = nil }
            return HTTPResponse("text/plain; charset=utf-8", .bytes(Array(proof.text.utf8)))
        }
    }

    private func respond(to job: RunJobRequest, with response: (JobProof) throws -> HTTPResponse) async throws
        -> HTTPResponse
    {
        let outcome = try await node.perform(job) { _ in }
        switch outcome {
        case .done(let text): return try response(JobProof(parsing: Array(text.utf8)))
        case .failed(let error):
            return .failure(error.name.isVerdict ? 422 : 503, error.failure, code: error.name.rawValue)
        }
    }

    private static func checked(_ question: String) throws(Failure) -> String {
        guard !question.allSatisfy(\.isWhitespace), question.utf8.count <= RunJobRequest.questionMax else {
            throw Failure(
                .usage, "\"question\" must have 1 to \(Wording.number(RunJobRequest.questionMax)) bytes of text")
        }
        return question
    }
}
