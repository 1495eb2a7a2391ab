import QuloudCore
import QuloudOwner

/// The import marks of a set's snapshots that have fewer copies than the set asks for.
package struct UnprotectedImportsRequest: Operation {
    package static let name = "unprotected-imports"
    package static let fabricNeed = FabricNeed.never

    package var set: String

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [String] {
        let owner = try node.owner()
        let survey = try await RestoreSurvey(owner.context)
        var marks: [String] = []
        for snapshot in try await owner.context.catalog.snapshots() where snapshot.notes.set == set {
            guard let mark = snapshot.notes.importMark else { continue }
            let census = try await survey.census(of: snapshot)
            let facts = survey.facts(content: census.content, index: census.manifest)
            if !RestoreOutlook(facts, wanting: owner.settings(of: snapshot)).isProtected { marks.append(mark.tag) }
        }
        return marks
    }
}
