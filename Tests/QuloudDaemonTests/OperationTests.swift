import Foundation
import QuloudCore
import QuloudServices
import Testing

@testable import QuloudControl
@testable import QuloudDaemon

@Suite struct OperationTests {
    @Test func everyOperationHasANameOfItsOwn() {
        let names = NodeExtensions.operations.map { $0.name }
        #expect(Set(names).count == names.count)
    }

    @Test func anOperationThatNobodyKnowsIsRefused() throws {
        let known = try JSONEncoder().encode(OperationEnvelope(HealRequest()))
        #expect(try OperationEnvelope(Array(known), among: NodeExtensions.operations).operation is HealRequest)
        #expect(throws: DecodingError.self) {
            try OperationEnvelope(Array(#"{"name":"burn","request":{}}"#.utf8), among: NodeExtensions.operations)
        }
    }
}
