import Foundation
import QuloudCore
import QuloudServices
import Testing

@testable import QuloudDaemon

@Suite struct OperationTests {
    @Test func everyOperationHasANameOfItsOwn() {
        let names = Operations.all.map { $0.name }
        #expect(Set(names).count == names.count)
    }

    @Test func anOperationThatNobodyKnowsIsRefused() throws {
        let known = try JSONEncoder().encode(OperationEnvelope(HealRequest()))
        #expect(try JSONDecoder().decode(OperationEnvelope.self, from: known).operation is HealRequest)
        #expect(throws: DecodingError.self) {
            try JSONDecoder().decode(OperationEnvelope.self, from: Data(#"{"name":"burn","request":{}}"#.utf8))
        }
    }
}
