import FoundationEssentials
import Glibc
import QuloudPresentation
import QuloudTestKit
import Testing

@testable import QuloudServices
@testable import quloud

@Suite struct ReferenceTests {
    private static let root = Checkout.root

    /// After a change of commands, keys or reports: QULOUD_WRITE_REFERENCE=1 scripts/test ReferenceTests
    private func isCurrent(_ name: String, _ text: String) throws {
        let path = "\(Self.root)/docs/reference/\(name)"
        if getenv("QULOUD_WRITE_REFERENCE") != nil { try Data(text.utf8).write(to: URL(filePath: path)) }
        let there = try String(contentsOfFile: path, encoding: .utf8)
        #expect(there == text, "\(path) is not current: QULOUD_WRITE_REFERENCE=1 scripts/test ReferenceTests")
    }

    @Test func configurationIsCurrent() throws { try isCurrent("configuration.md", Reference.configuration()) }
    @Test func outputIsCurrent() throws {
        try isCurrent("output.schema.json", Reference.outputSchema(ReportFields(root: Self.root)))
    }

    @Test func everyCommandSaysWhatItAnswers() {
        let told = Set(Reference.answers.compactMap { $0.command.split(separator: " ").first.map(String.init) })
        #expect(told.union(Reference.withoutReport) == Set(CommandDefinition.all.map(\.name)))
    }

    /// What is read from the sources is what comes out.
    @Test func fieldsAreThoseThatAreWritten() throws {
        let fields = try ReportFields(root: Self.root)
        let report = ImportReport(chunks: 1, bytes: 2, known: 3, unwanted: 4, damaged: 5, seconds: 6)
        let written = try JSONDecoder().decode([String: Double].self, from: Data(JSONLine.text(report).utf8))
        #expect(Set(fields.reports["ImportReport"]?.fields.map(\.name) ?? []) == Set(written.keys))
        for (command, types) in Reference.answers {
            for type in types {
                #expect(fields.reports[OutputSchema.element(of: "\(type)")] != nil, "\(command): \(type) was not found")
            }
        }
    }
}
