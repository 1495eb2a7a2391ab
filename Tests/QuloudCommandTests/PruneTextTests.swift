import FoundationEssentials
import QuloudPresentation
import QuloudServices
import Testing

@Suite struct PruneTextTests {
    @Test func replicasThatStayMayBeUnderAnEarlierLock() throws {
        let json = """
            {"isDry": false, "chunks": 1, "sealedBytes": 9, "released": 0, "guardSeconds": 0, "seconds": 1, "holders": [
              {"node": "0123456789abcdef", "label": "", "copies": 1, "bytes": 9, "pendingCopies": 1, "pendingBytes": 9}]}
            """
        let text = try JSONDecoder().decode(PruneReport.self, from: Data(json.utf8)).text
        #expect(text.contains("earlier deletion lock"))
    }
}
