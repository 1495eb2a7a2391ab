import QuloudCore
import QuloudCrypto

extension VaultTrust {
    /// nil unless it is the contribution of that trustee.
    func contribution(
        in sealed: [UInt8], _ signedTrust: [UInt8], by node: NodeID, to keys: X25519.KeyPair, request: Bytes32
    ) -> ThresholdBox.Contribution? {
        guard let place = place(of: node) else { return nil }
        let transcript = KeyRequest.transcript(request: request, trust: signedTrust, place: place)
        guard let opened = try? HPKE.open(sealed, with: keys, info: transcript),
            let part = ThresholdBox.Contribution(encoded: opened),
            box.accepts(part, at: place, of: key, transcript: transcript)
        else { return nil }
        return part
    }
}

extension Deed {
    /// The secret that leads to the vault; nil if too few of the contributions are valid.
    package func secret(from sealed: [NodeID: [UInt8]], to keys: X25519.KeyPair, request: Bytes32) -> SecretBytes? {
        var parts: [UInt8: ThresholdBox.Contribution] = [:]
        for (node, bytes) in sealed {
            guard let place = trust.place(of: node) else { continue }
            parts[place] = trust.contribution(in: bytes, signedTrust, by: node, to: keys, request: request)
        }
        return try? trust.open(with: parts)
    }
}
