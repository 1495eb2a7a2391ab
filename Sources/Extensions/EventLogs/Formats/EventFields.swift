/// The plain values of an event, with their dotted names.
///
/// Each key is stored once, with a link to the key above it. Spelling out every name would multiply a long key by the
/// number of values below it.
package struct EventFields: Sendable, Equatable, RandomAccessCollection {
    /// An index into the names.
    typealias NameIndex = Int
    /// The empty name of the event itself.
    static let root: NameIndex = 0

    private struct Name: Equatable {
        let parent: NameIndex
        /// What follows the parent's name, including the dot.
        let suffix: [UInt8]
        /// Of the whole name.
        let count: Int
    }
    private struct Value: Equatable {
        let name: NameIndex
        let bytes: [UInt8]
    }
    private var names = [Name(parent: EventFields.root, suffix: [], count: 0)]
    private var values: [Value] = []

    mutating func addName(_ key: [UInt8], below parent: NameIndex) -> NameIndex {
        let suffix = names[parent].count > 0 ? [UInt8(ascii: ".")] + key : key
        names.append(Name(parent: parent, suffix: suffix, count: names[parent].count + suffix.count))
        return names.count - 1
    }

    mutating func addValue(_ bytes: [UInt8], named name: NameIndex) { values.append(Value(name: name, bytes: bytes)) }

    package var startIndex: Int { 0 }
    package var endIndex: Int { values.count }

    /// Spells the name out, at a cost that grows with its length.
    package subscript(index: Int) -> LogField { LogField(spelling(of: values[index].name), values[index].bytes) }

    func has(_ field: LogField) -> Bool {
        values.contains {
            names[$0.name].count == field.name.count && $0.bytes == field.value && spelling(of: $0.name) == field.name
        }
    }

    func firstValue(named name: [UInt8]) -> [UInt8]? {
        values.first { names[$0.name].count == name.count && spelling(of: $0.name) == name }?.bytes
    }

    /// Calls `visit` with each value and with its name reduced by `add`, which sees every key only once.
    func forEachValue<State>(
        reducingNamesFrom start: State, by add: (State, [UInt8]) -> State, _ visit: (State, [UInt8]) -> Void
    ) {
        var states = [start]
        for name in names.dropFirst() { states.append(add(states[name.parent], name.suffix)) }
        for value in values { visit(states[value.name], value.bytes) }
    }

    private func spelling(of name: NameIndex) -> [UInt8] {
        name == Self.root ? [] : spelling(of: names[name].parent) + names[name].suffix
    }
}
