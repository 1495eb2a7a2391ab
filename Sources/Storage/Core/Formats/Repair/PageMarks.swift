import QuloudCrypto

/// The marks of a list's pages, in sections. Those of a large list fit neither in one message nor in a file that is
/// rewritten with every page.
package struct PageMarks: Sendable, Equatable {
    package typealias Mark = RepairPage.Mark

    /// Each in order of number, and none empty.
    package private(set) var sections: [UInt64: [Mark]] = [:]

    package init(_ marks: [Mark] = []) { sections = Dictionary(grouping: marks) { Self.section(of: $0.number) } }

    package static func section(of page: UInt64) -> UInt64 { page >> 18 }

    package var all: [Mark] { sections.sorted { $0.key < $1.key }.flatMap(\.value) }
    package var count: Int { sections.values.reduce(0) { $0 + $1.count } }
    package var entries: Int { sections.values.joined().reduce(0) { $0 + $1.count } }

    package subscript(page: UInt64) -> Mark? {
        get { sections[Self.section(of: page)]?.first { $0.number == page } }
        set {
            var marks = sections[Self.section(of: page), default: []].filter { $0.number != page }
            if let newValue { marks.insert(newValue, at: marks.firstIndex { $0.number > page } ?? marks.count) }
            replace(section: Self.section(of: page), with: marks)
        }
    }

    package mutating func replace(section: UInt64, with marks: [Mark]) {
        sections[section] = marks.isEmpty ? nil : marks
    }

    /// Whether the marks would still fit into their messages with one more page.
    package func hasRoom(for page: UInt64) -> Bool {
        guard count < Limits.repairPagesMax else { return false }
        guard let section = sections[Self.section(of: page)] else { return sections.count < Limits.repairMarksMax }
        return section.count < Limits.repairMarksMax
    }

    /// A mark for each section, which counts its pages.
    package var summary: [Mark] {
        sections.sorted { $0.key < $1.key }.map { number, marks in
            var writer = WireWriter(capacity: marks.count * 19)
            for mark in marks { mark.write(to: &writer) }
            return Mark(
                number: number, digest: RepairPage.digest(of: writer.bytes), count: marks.count,
                hasNews: marks.contains(where: \.hasNews))
        }
    }
}
