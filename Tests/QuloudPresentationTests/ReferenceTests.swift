import Foundation
import QuloudCore
import QuloudTestKit
import Testing

@testable import QuloudPresentation

/// Pages of docs/reference that are made from the source. After a change: QULOUD_WRITE_EXAMPLE=1 swift test --filter ReferenceTests
enum Reference {
    static let root = URL(fileURLWithPath: Checkout.root)

    static func check(_ name: String, _ text: String) throws {
        let file = root.appending(path: "docs/reference/\(name)")
        if ProcessInfo.processInfo.environment["QULOUD_WRITE_EXAMPLE"] != nil {
            try Data(text.utf8).write(to: file)
        }
        #expect(try String(contentsOf: file, encoding: .utf8) == text, "docs/reference/\(name) is not current")
    }
}

@Suite struct ReferenceTests {
    @Test func theTablesAreCurrent() throws { try Reference.check("events.md", EventsPage.text) }
}
