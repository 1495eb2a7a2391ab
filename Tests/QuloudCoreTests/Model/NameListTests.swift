import QuloudCore
import Testing

@Suite struct NameListTests {
    @Test(arguments: [0, 1, 1024, 1025, 2500]) func namesComeBackInOrderWithTheirKinds(count: Int) {
        let names = (0..<count).map { number in
            // Some share more than 255 bytes, and some differ in more.
            let padding = [UInt8](repeating: 0xFF, count: number % 100 == 0 ? 300 : 0)
            let digits = Array("\(number * 7919 % 10_007)".utf8)
            let bytes = number % 200 == 0 ? padding + digits : digits + padding
            return DirectoryNames.Name(bytes, isDirectory: [nil, true, false][number % 3])
        }
        var sorter = NameSorter(runSize: 300)
        for name in names { sorter.add(name) }
        let list = sorter.sorted()
        let expected = names.sorted { $0.bytes.lexicographicallyPrecedes($1.bytes) }
        let pages = (0..<list.pageCount).map(list.page)
        #expect(Array(list) == expected && Array(pages.joined()) == expected)
        #expect(list.count == count && list.isEmpty == (count == 0))
        #expect(count == 0 || pages.allSatisfy { (1...NameList.pageSize).contains($0.count) })
    }
}
