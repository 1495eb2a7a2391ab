import QuloudCore
import QuloudOwner

/// What exclude patterns match in some folders. It looks for three seconds at most.
package struct ExcludePreviewRequest: Operation {
    package static let name = "exclude-preview"
    package static let fabricNeed = FabricNeed.never
    package static let isListed = false

    package struct Report: Codable, Sendable, Equatable {
        package struct Pattern: Codable, Sendable, Equatable {
            package var pattern: String
            package var matches: Int
            package var examples: [RawText]
        }

        package var patterns: [Pattern]
        package var isComplete: Bool
    }

    package var paths: [String]
    package var patterns: [String]
    package var ignoresCase: Bool

    package init(paths: [String], patterns: [String], ignoresCase: Bool) {
        (self.paths, self.patterns, self.ignoresCase) = (paths, patterns, ignoresCase)
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> Report {
        let (owner, own) = (try node.owner(), patterns.map { Array($0.utf8) })
        let task = await owner.task(
            backingUp: paths.map { Array($0.utf8) }, without: ignoresCase ? [] : own,
            orAnyCaseOf: ignoresCase ? own : [])
        let preview = try await ExcludePreview(of: task, in: owner.tree, within: .seconds(3), owner.context.time)
        let found = zip(patterns, preview.matches.suffix(patterns.count)).map {
            Report.Pattern(pattern: $0, matches: $1.count, examples: $1.examples.map { RawText(bytes: $0) })
        }
        return Report(patterns: found, isComplete: preview.isComplete)
    }
}
