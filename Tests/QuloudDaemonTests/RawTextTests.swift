import Foundation
import QuloudControl
import QuloudCore
import QuloudDaemon
import QuloudServices
import Testing

@Suite struct RawTextTests {
    @Test func bytesSurviveTheControlSocket() throws {
        let odd = RawText(bytes: [0x2F, 0xFF, 0x27, 0x0A])
        let request = RestoreRequest(
            snapshot: "latest", paths: [odd, "/plain"], directory: odd, target: odd, overwrite: false)
        let line = try JSONEncoder().encode(OperationEnvelope(request))
        #expect(
            try OperationEnvelope(Array(line), among: NodeExtensions.operations).operation as? RestoreRequest == request
        )
        #expect(String(decoding: try JSONEncoder().encode([odd]), as: UTF8.self) == #"["$'\/\\377\\047\\012'"]"#)
    }

    @Test func quotesThatNobodyWritesAreRefused() {
        #expect(throws: DecodingError.self) {
            try JSONDecoder().decode([RawText].self, from: Data(#"["$'a'"]"#.utf8))
        }
    }
}
