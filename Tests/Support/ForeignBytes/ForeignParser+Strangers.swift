import QuloudCore
import QuloudCrypto

extension ForeignParser {
    /// What the host of an open network and its strangers tell each other.
    static let strangers = [strangerRequest, strangerAnswer, openLink]

    private static let strangerRequest = ForeignParser("stranger-request") {
        let keys = try ForeignKeys.all().node
        return [
            try StrangerRequest.joining([1], as: keys, seat: ForeignKeys.requestHash, .none),
            try StrangerRequest.enrolling(keys, of: keys.id), StrangerRequest.checking(seat: ForeignKeys.requestHash),
            StrangerRequest.askingQuota(of: keys.id),
        ]
    } parse: { bytes in
        _ = try StrangerRequest(verifying: bytes, in: [1])
        return .taken
    }

    private static let strangerAnswer = ForeignParser("stranger-answer") {
        let key = ForeignKeys.requestHash
        return [StrangerAnswer.admitted(holders: [NodeID(key)]), .work(bits: 20, challenge: key), .refused(.full)].map(
            \.encoded)
    } parse: { bytes in
        .canonical(try StrangerAnswer(encoded: bytes).encoded, bytes)
    }

    private static let openLink = ForeignParser("open-link") {
        [Array("quloud://hub.example:4222/\(ForeignKeys.requestHash.hex)".utf8)]
    } parse: { bytes in
        guard OpenLink(String(decoding: bytes, as: UTF8.self)) != nil else { throw MessageError.malformed }
        return .taken
    }
}
