import QuloudCore
import QuloudJobs
import QuloudSystem
import QuloudWorker
import Testing

@testable import QuloudSearch

@Suite(.timeLimit(.minutes(10))) struct ContextTests {
    private static let models = Environment.all()["QULOUD_TEST_MODELS"]
    private static let numbers = (1000..<1230).map { String($0) }.joined(separator: ",")

    @Test func aDigitCountsAsAToken() {
        let tables = [Passage](repeating: Passage(path: "/a.csv", text: Self.numbers), count: 8)
        #expect(Prompt.fitting(tables, "Which?", tokens: 3840).count == 3)
        #expect(Prompt.fittingByBytes(tables, tokens: 3840).count == 6)
    }

    @Test func aQuestionThatNeverFitsEnds() async throws {
        let tables = [Passage](repeating: Passage(path: "/a.csv", text: Self.numbers), count: 8)
        let fitted = try await FittedAnswer.obtain("Which?", from: tables) { _ in throw ContextFull() }
        #expect(fitted == nil)
    }

    @Test(.enabled(if: models != nil && ScriptRuntime.isPossible, "needs llama.cpp and a model"))
    func aRealModelAnswersFromMoreNumbersThanFit() async throws {
        var parameters = JobParameters()
        (parameters.contextTokens, parameters.answerTokens) = (512, 4)
        let folder = try #require(Self.models)
        let model = try await LocalModel("\(folder)/language.gguf", runtime: "\(folder)/llama", threads: 1, parameters)
        let table = Passage(path: "/a.csv", text: Self.numbers + "\nbalance 77")
        let fitted = try await FittedAnswer.obtain("What is the balance?", from: [table]) {
            try await model.answer(Prompt.text("What is the balance?", $0))
        }
        #expect(fitted?.passages.first?.text.contains("balance 77…") == true)
    }

    @Test(.enabled(if: ScriptRuntime.isPossible, "needs bubblewrap and python3"))
    func anAnswerThatFillsTheContextIsNotTakenForWhole() async {
        let script = "import sys\nprint('generate: n_ctx = 512, main: context full', file=sys.stderr)\nprint('31\\n')"
        let full = await #expect(throws: ContextFull.self) { try await ScriptRuntime.answer(script) }
        #expect(full?.partialAnswer == "31 [cut off at 256 tokens]")
    }
}
