import Glibc
import QuloudCore
import QuloudJobs
import QuloudSearch
import QuloudSystem

/// Poppler's `pdftotext` and `document_text.py`, in the sandbox, because a document may come from anybody.
package struct DocumentText: DocumentReader {
    package typealias Text = Result<[UInt8], UnreadableDocument>

    private static let pdftotext = "/usr/bin/pdftotext"
    private static let python = "/usr/bin/python3"
    private static let needs: [Converter: [String]] = [
        .pdf: [pdftotext],
        .general: [
            python, "/usr/bin/uchardet", "/usr/lib/python3/dist-packages/lxml",
            "/usr/lib/python3/dist-packages/openpyxl",
        ],
    ]

    package init() {}

    package var converters: Set<Converter> {
        guard Bubblewrap() != nil else { return [] }
        return Set(Self.needs.filter { $0.value.allSatisfy { access($0, X_OK) == 0 } }.keys)
    }

    package func texts(of documents: [Document]) async throws -> [Text] {
        guard let first = documents.first else { return [] }
        if first.converter == .pdf { return [try await text(ofPDF: first.bytes)] }
        // Starting Python takes longer than reading a mail, so it gets many at once.
        let batch = documents.prefix { $0.converter == .general }
        var input: [UInt8] = []
        for document in batch {
            input += "\(document.bytes.count) \(document.format)\n".utf8
            input += document.bytes
        }
        // Above the converter's own limits on time and text, at which it names the document.
        let limits = Bubblewrap.Limits(timeout: .seconds(600), memoryMax: 768 << 20, outputMax: 24 << 20)
        let outcome = try await Bubblewrap.required().run(
            [
                "/usr/bin/env", "OPENBLAS_NUM_THREADS=1", Self.python, "-I", "-B", ConfinedRun.path(ofFile: 0),
                ConfinedRun.path(ofFile: 1),
            ],
            files: [.sealed(PackageResources.document_text_py), .sealed(input)], limits)
        try Task.checkCancellation()
        let texts = Self.texts(in: outcome.output, countMax: batch.count)
        guard !texts.isEmpty else {
            throw Failure(
                .failed, "the document converter \(outcome.exit.summary)",
                hint: "check that `\(Self.python) -c 'import lxml.etree'` works, with Python 3.11 or newer")
        }
        return texts
    }

    /// Up to the first frame that is not whole.
    private static func texts(in output: [UInt8], countMax: Int) -> [Text] {
        var texts: [Text] = []
        var rest = output[...]
        while texts.count < countMax, let end = rest.prefix(32).firstIndex(of: UInt8(ascii: "\n")) {
            let words = String(decoding: rest[..<end], as: UTF8.self).split(separator: " ")
            rest = rest[end...].dropFirst()
            guard words.count == 2, let size = Int(words[0]), (0...rest.count).contains(size) else { break }
            let content = Array(rest.prefix(size))
            rest = rest.dropFirst(size)
            if words[1] == "text" {
                texts.append(.success(content))
            } else {
                texts.append(.failure(UnreadableDocument(String(decoding: content, as: UTF8.self).plain(sizeMax: 255))))
            }
        }
        return texts
    }

    private func text(ofPDF bytes: [UInt8]) async throws -> Text {
        let limits = Bubblewrap.Limits(timeout: .seconds(120), memoryMax: 2 << 30, outputMax: TextParts.fileMax)
        let outcome: Bubblewrap.Outcome
        do {
            outcome = try await Bubblewrap.required().run(
                [Self.pdftotext, "-q", "-enc", "UTF-8", "-nopgbrk", ConfinedRun.path(ofFile: 0), "-"],
                files: [.sealed(bytes)], limits)
        } catch {
            guard error.name == .limitExceeded else { throw error }
            return .failure(UnreadableDocument(error.detail + (error.expected.map { " (\($0))" } ?? "")))
        }
        guard outcome.isSuccess else {
            return .failure(UnreadableDocument("a PDF that is damaged or needs a password"))
        }
        return .success(outcome.output.filter { $0 != 0 })
    }
}
