import QuloudTestKit
package import Testing

/// Gives each test case a `VirtualScheduler` of its own.
package struct VirtualTimeTrait: TestTrait, SuiteTrait, TestScoping {
    package var isRecursive: Bool { true }

    package func provideScope(
        for test: Test, testCase: Test.Case?, performing function: @Sendable () async throws -> Void
    ) async throws {
        try await VirtualScheduler.run(function)
    }
}

extension Trait where Self == VirtualTimeTrait {
    /// For tests that run wholly in memory: `TestTime` is virtual in them.
    package static var virtualTime: Self { Self() }
}
