import QuloudCrypto

/// `repair_request`: one action under a repair token.
package struct RepairRequest: Sendable, Equatable {
    package enum Action: Sendable, Equatable {
        // From the delegate to a holder.
        case probe
        /// Renews leases that are half over. With `reads`, the holder first checks the bytes on its disk.
        case check([RepairPermit], reads: Bool)
        case fetch(RepairPermit)
        /// A part of a sealed chunk. `head` is a `HeadPermit`, or empty.
        case store(RepairPermit, offset: Int, bytes: [UInt8], head: [UInt8])

        // From the owner to the delegate.
        /// Hands over the token, and shows that the owner is online. An empty `head` leaves the last one in place.
        case offer(head: [UInt8])
        /// The same, answered with the marks of sections instead of pages.
        case offerBySection(head: [UInt8])
        case readSection(UInt64)
        case readPage(UInt64)
        /// An empty page is removed. `seen` is the digest of the page that it replaces.
        case writePage(RepairPage, seen: UInt64)

        case revoke(secret: Bytes32)
        /// An action that no token of this version allows.
        case other(UInt8, [UInt8])
    }

    /// A sealed chunk can be larger than a request, and then takes two.
    package static let partSizeMax = Limits.sealedChunkSizeMax / 2

    package let context: RequestContext
    package let token: RepairToken
    package let action: Action

    package init(_ action: Action, under token: RepairToken, context: RequestContext) {
        (self.context, self.token, self.action) = (context, token, action)
    }

    package var encoded: [UInt8] {
        var writer = WireWriter(.repairRequest)
        context.write(to: &writer)
        writer.put(long: token.encoded, atMost: RepairToken.sizeMax)
        switch action {
        case .probe: writer.put(UInt8(0))
        case .check(let permits, let reads):
            writer.put(raw: [1, reads ? 1 : 0])
            writer.put(counted: permits, atMost: RepairPage.entriesMax) { $0.put(raw: $1.encoded) }
        case .fetch(let permit): writer.put(raw: [2] + permit.encoded)
        case .store(let permit, let offset, let bytes, let head):
            writer.put(raw: [3] + permit.encoded)
            writer.put(UInt32(clamping: offset))
            writer.put(long: bytes, atMost: Self.partSizeMax)
            writer.put(long: head, atMost: HeadPermit.sizeMax)
        case .offer(let head):
            writer.put(UInt8(4))
            writer.put(long: head, atMost: HeadPermit.sizeMax)
        case .readPage(let number):
            writer.put(UInt8(5))
            writer.put(number)
        case .writePage(let page, let seen):
            writer.put(UInt8(page.hasRecipes ? 10 : 6))
            page.write(to: &writer)
            page.writeRecipes(to: &writer)
            writer.put(seen)
        case .offerBySection(let head):
            writer.put(UInt8(8))
            writer.put(long: head, atMost: HeadPermit.sizeMax)
        case .readSection(let number):
            writer.put(UInt8(9))
            writer.put(number)
        case .revoke(let secret): writer.put(raw: [7] + secret.bytes)
        case .other(let code, let bytes): writer.put(raw: [code] + bytes)
        }
        return writer.take()
    }

    package static func parse(_ bytes: [UInt8]) throws(MessageError) -> RepairRequest {
        do {
            var reader = try WireReader(bytes, expecting: .repairRequest)
            let context = try RequestContext(from: &reader)
            let token = try RepairToken(verifying: reader.long(limit: RepairToken.sizeMax))
            let action = try action(from: &reader)
            try reader.finish()
            return RepairRequest(action, under: token, context: context)
        } catch { throw MessageError(error) }
    }

    private static func action(from reader: inout WireReader) throws -> Action {
        switch try reader.integer(UInt8.self) {
        case 0: return .probe
        case 1:
            let reads = try reader.zeroOrOne()
            return .check(try reader.counted(atMost: RepairPage.entriesMax, RepairPermit.init(from:)), reads: reads)
        case 2: return .fetch(try RepairPermit(from: &reader))
        case 3:
            return try .store(
                RepairPermit(from: &reader), offset: Int(reader.integer(UInt32.self)),
                bytes: reader.long(limit: partSizeMax), head: reader.long(limit: HeadPermit.sizeMax))
        case 4: return .offer(head: try reader.long(limit: HeadPermit.sizeMax))
        case 5: return .readPage(try reader.integer())
        case 6: return try .writePage(RepairPage(from: &reader), seen: reader.integer())
        case 7: return .revoke(secret: try reader.bytes32())
        case 8: return .offerBySection(head: try reader.long(limit: HeadPermit.sizeMax))
        case 9: return .readSection(try reader.integer())
        case 10: return try .writePage(RepairPage(from: &reader, withRecipes: true), seen: reader.integer())
        case let code: return .other(code, try reader.raw(reader.remaining))
        }
    }
}
