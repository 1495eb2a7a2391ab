import Foundation
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

@Suite struct PageTests {
    /// With Chromium, and with whatever others try: Tests/Browser/page.py.
    @Test(.timeLimit(.minutes(40))) func thePageInABrowser() async throws { try await play("page.py") }

    @Test(.longForm, .timeLimit(.minutes(40))) func setsByDestinationsInABrowser() async throws {
        try await play("copies.py")
    }

    private func play(_ name: String) async throws {
        let script = Checkout.path("Tests/Browser/\(name)")
        let home = try TestFolder()
        // The browser waits longer for a program with a sanitizer.
        let variables = ProcessInfo.processInfo.environment.filter { $0.key == "QULOUD_SANITIZER" }
        let outcome = try await Program.shell("python3 '\(script)' '\(Program.path)'", home: home.path, variables)
        #expect(outcome.exit == .code(0), "\(outcome)")
    }
}
