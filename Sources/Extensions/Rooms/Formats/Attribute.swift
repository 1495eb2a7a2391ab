import QuloudCore
import QuloudServices
import QuloudSharing

/// A name with values: what a profile may say, what a filter or a criterion allows, or what a profile does say.
package struct Attribute: WireValue, Codable {
    package var name: String
    package var values: [String]

    package init(_ name: String, _ values: [String]) { (self.name, self.values) = (name, values) }
    package func write(to writer: inout WireWriter) { writer.put(all: name, values) }
    package init(from reader: inout WireReader) throws { (name, values) = (try reader.value(), try reader.value()) }
}

extension [Attribute] {
    package func values(of name: String) -> [String]? { first { $0.name.folded == name.folded }?.values }

    /// The first condition of this filter that the declared attributes do not meet.
    package func unmet(by declared: [Attribute]) -> Attribute? {
        first { condition in
            guard let values = declared.values(of: condition.name), values.count == 1 else { return true }
            return condition.values.position(of: values[0]) == nil
        }
    }
}

extension String {
    /// For comparing what people type: without letter case, invisible characters, or differences in white space, in
    /// width and in Unicode's composition.
    package var folded: String {
        let visible = unicodeScalars.filter { $0.isASCII || !$0.properties.isDefaultIgnorableCodePoint }
            .map { 0xFF01...0xFF5E ~= $0.value ? Unicode.Scalar(UInt8($0.value - 0xFEE0)) : $0 }
        let words = String(String.UnicodeScalarView(visible)).split(whereSeparator: \.isWhitespace)
        return String(decoding: NameFolding.caseless(Array(words.joined(separator: " ").utf8)[...]), as: UTF8.self)
    }
}

extension [String] {
    package func position(of text: String) -> Int? {
        let wanted = text.folded
        return firstIndex { $0.folded == wanted }
    }
}
