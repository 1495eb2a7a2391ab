import QuloudCore
import QuloudCrypto

/// The code of a share for one person only, in one line of text.
package enum SealedCode {
    private static let beginning = "quloud-share:"
    private static let domain = "quloud/v1/sealed-code"
    /// Characters at most.
    package static let textMax = 256

    private static func info(for recipient: Bytes32) -> [UInt8] { Array(domain.utf8) + recipient.bytes }

    package static func seal(_ code: ShareCode, to card: ContactCard) throws(CryptoError) -> String {
        let sealed = try HPKE.seal(code.secret, to: card.sealingKey, info: info(for: card.signingKey))
        return beginning + Base64.encode(sealed)
    }

    package static func isOne(_ text: String) -> Bool { text.hasPrefix(beginning) }

    /// - Throws: `SealedCodeError`.
    package static func open(_ text: String, with keys: ContactKeys) throws(SealedCodeError) -> ShareCode {
        let line = text.split(whereSeparator: \.isWhitespace).joined()
        guard line.utf8.count <= textMax, line.hasPrefix(beginning),
            let sealed = Base64.decode(line.dropFirst(beginning.count)),
            sealed.count == ShareCode.count + HPKE.overheadCount
        else { throw .malformed }
        guard let secret = try? keys.open(sealed, info: info), let code = ShareCode(secret) else {
            throw .forSomebodyElse
        }
        return code
    }
}

package enum SealedCodeError: Error, Sendable, Equatable {
    case malformed, forSomebodyElse
}

extension SealedCodeError: ExplainedError {
    package var failure: Failure {
        switch self {
        case .malformed:
            Failure(
                .usage, "the share code is incomplete or malformed",
                hint: "copy the whole line that starts with \"quloud-share:\"")
        case .forSomebodyElse:
            Failure(
                .wrongKey, "this share was made for a different contact card, or its code was altered",
                hint: "run `quloud contact` and send the card to the person who made the share")
        }
    }
}
