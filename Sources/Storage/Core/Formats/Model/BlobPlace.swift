/// Where a blob begins in a holder's store.
package struct BlobPlace: Hashable, Comparable, Sendable {
    /// Blobs and tables begin at multiples of this, so that writing or freeing one never touches another's blocks.
    package static let alignment = 4096

    package let pack: PackID
    package let offset: Int64

    package init(_ pack: PackID, at offset: Int64) { (self.pack, self.offset) = (pack, offset) }

    /// Of a blob from before format 4, which is a pack by itself.
    package init(alone key: HoldingKey) { self.init(PackID(key.value), at: 0) }

    package static func < (one: Self, other: Self) -> Bool { (one.pack, one.offset) < (other.pack, other.offset) }

    /// `size`, rounded up to whole blocks.
    package static func aligned<Size: BinaryInteger>(_ size: Size) -> Size {
        (size + Size(alignment - 1)) / Size(alignment) * Size(alignment)
    }
}
