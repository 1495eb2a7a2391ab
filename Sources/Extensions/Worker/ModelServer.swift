import FoundationEssentials
import QuloudCore
import QuloudHTTP
import QuloudSearch

/// A model at a server on this machine that has OpenAI's routes, as Ollama and llama-server do.
package struct ModelServer: Embedder, LanguageModel {
    private struct Embedding: Encodable {
        let model: String
        let input: [String]
    }

    private struct Message: Codable {
        let role: String
        let content: String?
    }

    private struct Chat: Encodable {
        enum CodingKeys: String, CodingKey {
            case model, messages, temperature
            case tokensMax = "max_tokens"
        }

        let model: String
        let messages: [Message]
        let temperature = 0
        let tokensMax: Int
    }

    private struct Choices: Decodable {
        struct Choice: Decodable {
            enum CodingKeys: String, CodingKey {
                case message
                case reason = "finish_reason"
            }

            let message: Message
            let reason: String?
        }

        let choices: [Choice]
    }

    private let address: String
    private let model: String
    private let answerTokens: Int
    private let timeout: Duration
    private let client = WebClient()

    private static let batch = 32

    /// - Parameter endpoint: with or without `/v1`.
    package init(_ endpoint: String, model: String, answerTokens: Int, timeout: Duration) {
        var base = endpoint[...]
        for ending in ["/", "/v1"] where base.hasSuffix(ending) { base.removeLast(ending.count) }
        (address, self.model, self.answerTokens, self.timeout) = (base + "/v1/", model, answerTokens, timeout)
    }

    package var identity: String { "server \(model)" }

    package func embed(_ texts: [String]) async throws -> [[Float]] {
        var vectors: [[Float]] = []
        for page in texts.pages(of: Self.batch) {
            let answer: EmbeddingCall.Answer = try await post(Embedding(model: model, input: page), to: "embeddings")
            vectors += answer.vectors
        }
        return vectors
    }

    package func answer(_ prompt: String) async throws -> String {
        let chat = Chat(model: model, messages: [Message(role: "user", content: prompt)], tokensMax: answerTokens)
        let answer: Choices = try await post(chat, to: "chat/completions")
        let (text, isCutOff) = (answer.choices.first?.message.content ?? "", answer.choices.first?.reason == "length")
        guard text.allSatisfy(\.isWhitespace) else { return isCutOff ? Prompt.cutOff(text, at: answerTokens) : text }
        guard isCutOff else { throw failure("sent no answer") }
        throw Failure(
            .failed, "the model used all \(answerTokens) tokens before it began its answer",
            hint: "raise [search] answer_tokens, or use a model that does not reason first")
    }

    private func post<Answer: Decodable>(_ body: some Encodable, to route: String) async throws -> Answer {
        var request = WebRequest(
            to: address + route, headers: ["Content-Type: application/json"],
            body: [UInt8](try JSONEncoder().encode(body)))
        (request.timeout, request.answerMax, request.isDirect) = (timeout, 16 << 20, true)
        let answer: WebAnswer
        do {
            answer = try await client.post(request)
        } catch {
            try Task.checkCancellation()
            throw failure("did not answer: \(error)")
        }
        let overflows = ["context size", "context length", "context_length"].contains { answer.text.contains($0) }
        if answer.status == 400, body is Chat, overflows { throw ContextFull() }
        guard answer.status == 200 else {
            throw failure("answered with status \(answer.status): \(answer.text.plain(sizeMax: 300))")
        }
        guard let value = try? JSONDecoder().decode(Answer.self, from: Data(answer.text.utf8)) else {
            throw failure("sent something else than OpenAI's format")
        }
        return value
    }

    private func failure(_ what: String) -> Failure {
        Failure(
            .failed, "the model server at [search] endpoint \(what)",
            hint: "check that it is running, and has the model \(model)")
    }
}
