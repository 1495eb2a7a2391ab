import QuloudCore
import QuloudCrypto
import QuloudRuntime
import QuloudTestKit
import Testing

@Suite struct FailedRequestTests {
    @Test func theNoteExplainsTheErrorAndBlamesNoOtherNode() async throws {
        let (keys, notes) = (try TokenBench.keys(1), Latest<[String]>([]))
        let router = RequestRouter(as: keys, time: ManualTime()) { note in notes.update { $0.append(note.text) } }
        let routes = RequestRouter.Routes { _ in { _ in throw ChunkIndexError.failed("cannot list heads") } }
        let question = Question(kind: .head, request: [1], returnAddress: ReturnAddress("_INBOX.test"), sender: keys.id)
        #expect(await router.answer(question, by: routes) == nil)
        let text = try #require(notes.value.first)
        #expect(text.contains("cannot list heads") && !text.contains("failed(") && !text.contains("another node"))
    }
}
