/// The messages of the protocol. Every one starts with `QL`, the version and its kind.
package enum MessageKind: UInt8, Sendable {
    case storeRequest = 1
    case storeAcks = 2
    case storeCommit = 3
    case retrieveRequest = 4
    case locateRequest = 5
    case renewRequest = 6
    case releaseRequest = 7
    case proofOfStorageRequest = 8
    case proofOfStorageResponse = 9
    case announceRequest = 10
    case announce = 11
    case headPut = 12
    case headGet = 13
    case standingResponse = 14
    case outcome = 15
    case headHeld = 16
    case presenceRequest = 17
    case presence = 18
    case joinHello = 19
    case joinShare = 20
    case joinCard = 21
    case joinWelcome = 22
    case joinRefusal = 23
    case roster = 24
    case farewell = 25
    case sumsRequest = 26
    case sumsResponse = 27
    case stockRequest = 28
    case stockResponse = 29
    case witnessRequest = 30
    case witnessResponse = 31
    case discardRequest = 32
    case deedPut = 33
    case deedHeld = 34
    case keyRequest = 35
    case keyAnswer = 36
    case storeRefusal = 37
    case helloRequest = 38
    case hello = 39
    case linkRequest = 40
    case linkResponse = 41
    case jobRequest = 42
    case jobResponse = 43
    case roomRequest = 44
    case roomResponse = 45
    case repairToken = 46
    case repairRequest = 47
    case repairResponse = 48
    case instalment = 49
    case neighbourRequest = 50
    case punchRequest = 51
    case punchResponse = 52
    case requestRefusal = 53
    case clusterRequest = 56
    case clusterPlan = 57
    case hostOffer = 58
    case hostAssignment = 59
    case takeoverRequest = 60
    case takeoverNotice = 61
    case strangerJoin = 70
    case strangerAlias = 71
    case strangerCheck = 72
    case strangerAnswer = 73
    case strangerQuota = 74

    package static let version: UInt8 = 1
    package static let prefixCount = 4

    /// How many chunks one request of this kind may name. Senders page by it, and encoder and parser both check it.
    package var chunksMax: Int {
        switch self {
        case .retrieveRequest: 1
        case .locateRequest: ReceiptEnvelope.receiptsMax
        case .headPut: Limits.headVouchersMax
        default: Limits.batchMax
        }
    }
}

extension WireWriter {
    package init(_ kind: MessageKind, capacity: Int = 256) {
        self.init(capacity: capacity)
        put(raw: [UInt8(ascii: "Q"), UInt8(ascii: "L"), MessageKind.version, kind.rawValue])
    }
}

extension WireReader {
    /// Opens a message of the kind expected.
    package init(_ bytes: [UInt8], expecting kind: MessageKind) throws(WireError) {
        guard bytes.count <= Limits.messageSizeMax else { throw .outOfRange("message of \(bytes.count) bytes") }
        guard bytes.count >= MessageKind.prefixCount else { throw .truncated }
        guard bytes[0] == UInt8(ascii: "Q"), bytes[1] == UInt8(ascii: "L") else { throw .unknownFormat }
        guard bytes[2] == MessageKind.version else { throw .newerVersion(bytes[2]) }
        guard bytes[3] == kind.rawValue else { throw .unknownFormat }
        self.init(bytes, from: MessageKind.prefixCount)
    }
}
