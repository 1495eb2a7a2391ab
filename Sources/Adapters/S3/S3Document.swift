import CExpat

/// An XML response, reduced to the texts of its elements by path, such as `Error/Code`.
package struct S3Document: Sendable {
    private let texts: [String: [String]]
    /// In the order in which they end.
    private let elements: [(path: String, text: String)]

    /// Nil unless the bytes are one complete document. S3 sends no DTD, so entities cannot be declared.
    package init?(_ bytes: [UInt8]) {
        // A server may send white space to keep the connection alive before the document.
        let bytes = bytes.drop { $0 <= 0x20 }
        guard let count = Int32(exactly: bytes.count), count > 0, let parser = XML_ParserCreate(nil) else { return nil }
        defer { XML_ParserFree(parser) }
        let collector = Collector(parser)
        XML_SetUserData(parser, Unmanaged.passUnretained(collector).toOpaque())
        XML_SetStartDoctypeDeclHandler(parser) { context, _, _, _, _ in Collector.at(context)?.refuse() }
        XML_SetStartElementHandler(parser) { context, name, _ in
            Collector.at(context)?.open(name.map { String(cString: $0) } ?? "")
        }
        XML_SetEndElementHandler(parser) { context, _ in Collector.at(context)?.close() }
        XML_SetCharacterDataHandler(parser) { context, text, count in
            Collector.at(context)?.text += UnsafeRawBufferPointer(start: text, count: Int(count))
        }
        let status = bytes.withUnsafeBytes { raw in
            raw.withMemoryRebound(to: CChar.self) { XML_Parse(parser, $0.baseAddress, count, 1) }
        }
        elements = collector.elements
        texts = Dictionary(grouping: elements, by: \.path).mapValues { $0.map(\.text) }
        guard status == XML_STATUS_OK else { return nil }
    }

    subscript(path: String) -> [String] { texts[path] ?? [] }

    /// Each element at `path`, as the texts below it by their relative paths.
    func groups(at path: String) -> [[String: [String]]] {
        var (groups, current) = ([[String: [String]]](), [String: [String]]())
        for element in elements {
            if element.path.hasPrefix(path + "/") {
                current[String(element.path.dropFirst(path.count + 1)), default: []].append(element.text)
            } else if element.path == path {
                groups.append(current)
                current = [:]
            }
        }
        return groups
    }

    /// The same where no element repeats.
    func records(at path: String) -> [[String: String]] { groups(at: path).map { $0.compactMapValues(\.last) } }
}

private final class Collector {
    var elements: [(path: String, text: String)] = []
    var text: [UInt8] = []
    private var path: [String] = []
    private let parser: XML_Parser

    init(_ parser: XML_Parser) { self.parser = parser }

    static func at(_ context: UnsafeMutableRawPointer?) -> Collector? {
        context.map { Unmanaged<Collector>.fromOpaque($0).takeUnretainedValue() }
    }

    func refuse() { XML_StopParser(parser, 0) }

    func open(_ name: String) {
        guard path.count < 8, name.utf8.count <= 64 else { return refuse() }
        path.append(name)
        text = []
    }

    func close() {
        elements.append((path.joined(separator: "/"), String(decoding: text, as: UTF8.self)))
        _ = path.popLast()
        text = []
    }
}
