/// The names of a folder in order of their bytes, at a few bytes each: every full page stores only how a name differs
/// from the one before it.
package struct NameList: Sequence, Sendable, Equatable {
    package typealias Name = DirectoryNames.Name

    package static let pageSize = 1024

    private var packed: [[UInt8]] = []
    private var last: [Name] = []

    package init() {}

    /// - Parameter names: in order.
    package init(_ names: some Sequence<Name>) {
        for name in names { append(name) }
    }

    package var count: Int { packed.count * Self.pageSize + last.count }
    package var isEmpty: Bool { last.isEmpty }
    /// An empty list has one empty page.
    package var pageCount: Int { packed.count + 1 }

    package func page(_ number: Int) -> [Name] { number < packed.count ? Self.unpack(packed[number]) : last }

    /// - Parameter name: follows all others.
    package mutating func append(_ name: Name) {
        if last.count == Self.pageSize {
            packed.append(Self.pack(last))
            last = []
        }
        last.append(name)
    }

    package func keeping(_ isKept: (Name) -> Bool) -> NameList {
        var kept = NameList()
        for name in self where isKept(name) { kept.append(name) }
        return kept
    }

    package struct Iterator: IteratorProtocol {
        fileprivate let list: NameList
        fileprivate var nextPage = 0
        fileprivate var names: ArraySlice<Name> = []

        package mutating func next() -> Name? {
            if names.isEmpty, nextPage < list.pageCount {
                names = list.page(nextPage)[...]
                nextPage += 1
            }
            return names.popFirst()
        }
    }

    package func makeIterator() -> Iterator { Iterator(list: self) }

    /// For each name: its kind, the bytes that it shares with the one before, the length of the rest, and the rest.
    private static func pack(_ names: [Name]) -> [UInt8] {
        var bytes: [UInt8] = []
        var previous: [UInt8] = []
        for name in names {
            let most = Swift.min(previous.count, name.bytes.count, Int(UInt8.max))
            let shared = (0..<most).first { previous[$0] != name.bytes[$0] } ?? most
            let length = UInt16(name.bytes.count - shared)
            bytes.append(name.isDirectory.map { $0 ? 1 : 0 } ?? 2)
            bytes.append(UInt8(shared))
            bytes.append(UInt8(length >> 8))
            bytes.append(UInt8(length & 0xFF))
            bytes += name.bytes[shared...]
            previous = name.bytes
        }
        // A copy has no spare capacity.
        return bytes.withUnsafeBufferPointer { Array($0) }
    }

    private static func unpack(_ bytes: [UInt8]) -> [Name] {
        var names: [Name] = []
        names.reserveCapacity(pageSize)
        var start = 0
        while start < bytes.count {
            let end = start + 4 + Int(bytes[start + 2]) << 8 + Int(bytes[start + 3])
            var name = Array(names.last?.bytes.prefix(Int(bytes[start + 1])) ?? [])
            name += bytes[start + 4..<end]
            names.append(Name(name, isDirectory: bytes[start] == 2 ? nil : bytes[start] == 1))
            start = end
        }
        return names
    }
}

/// Sorts names into a `NameList` by merging, so that only one run of them is ever unpacked.
package struct NameSorter {
    private let runSize: Int
    private var unsorted: [NameList.Name] = []
    /// The longest first.
    private var runs: [NameList] = []

    package init(runSize: Int = 32_768) { self.runSize = runSize }

    package mutating func add(_ name: NameList.Name) {
        unsorted.append(name)
        if unsorted.count == runSize { endRun(mergesAll: false) }
    }

    package consuming func sorted() -> NameList {
        endRun(mergesAll: true)
        return runs[0]
    }

    private mutating func endRun(mergesAll: Bool) {
        unsorted.sort { $0.bytes.lexicographicallyPrecedes($1.bytes) }
        var run = NameList(unsorted)
        unsorted = []
        while let earlier = runs.last, mergesAll || earlier.count <= run.count {
            runs.removeLast()
            run = Self.merge(earlier, run)
        }
        runs.append(run)
    }

    private static func merge(_ one: NameList, _ other: NameList) -> NameList {
        var merged = NameList()
        var others = other.makeIterator()
        var waiting = others.next()
        for name in one {
            while let earlier = waiting, earlier.bytes.lexicographicallyPrecedes(name.bytes) {
                merged.append(earlier)
                waiting = others.next()
            }
            merged.append(name)
        }
        while let later = waiting {
            merged.append(later)
            waiting = others.next()
        }
        return merged
    }
}
