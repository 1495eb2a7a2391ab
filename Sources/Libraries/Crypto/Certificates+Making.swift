import CCrypto

extension Certificates {
    /// Of an authority and of what it signs, in seconds since 1970.
    package struct Span: Sendable, Equatable {
        package let begin: Int64
        package let end: Int64
        package init(begin: Int64, end: Int64) { (self.begin, self.end) = (begin, end) }
    }

    /// The certificate of an authority that signs for one server, in PEM. The same bytes whenever it is made.
    /// - Parameter seed: of its Ed25519 key, 32 bytes.
    package static func authority(named name: String, seed: SecretBytes, _ span: Span) throws(CryptoError) -> [UInt8] {
        try written { out in
            seed.withUnsafeBytes {
                quloud_write_certificate(out, $0.bytes, name, $0.bytes, name, 1, span.begin, span.end, nil)
            }
        }
    }

    /// The certificate of a server, in PEM.
    /// - Parameters:
    ///   - name: what clients expect it to say, whatever the server's address is.
    ///   - issuer: the authority's name and the seed of its key.
    ///   - peerNames: such as "DNS:nas" and "IP:10.0.0.2", for a server that also connects to its peers.
    package static func server(
        named name: String, seed: SecretBytes, issuer: (name: String, seed: SecretBytes), _ span: Span,
        peerNames: [String]? = nil
    ) throws(CryptoError) -> [UInt8] {
        let serial = Int(truncatingIfNeeded: span.begin)
        let names = peerNames?.joined(separator: ",")
        return try written { out in
            seed.withUnsafeBytes { key in
                issuer.seed.withUnsafeBytes {
                    quloud_write_certificate(
                        out, key.bytes, name, $0.bytes, issuer.name, serial, span.begin, span.end, names)
                }
            }
        }
    }

    /// A new key and its self-signed certificate, in PEM.
    /// - Parameter alternatives: such as "DNS:nas.local" and "IP:192.168.1.2".
    package static func forBrowsers(
        named name: String, alternatives: [String], _ span: Span
    ) throws(CryptoError) -> (chain: [UInt8], key: [UInt8]) {
        // Browsers refuse a second certificate with the same issuer and serial number.
        let serial = RandomSource.bytes(7).reduce(1) { $0 << 8 | Int($1) }
        var chain: [UInt8]?
        let key = try written { keyOut in
            chain = try? written {
                quloud_write_self_signed(
                    $0, keyOut, name, alternatives.joined(separator: ","), serial, span.begin, span.end)
            }
            return chain == nil ? 0 : 1
        }
        return (chain ?? [], key)
    }

    /// The private key of a seed, in PEM.
    package static func key(seed: SecretBytes) throws(CryptoError) -> [UInt8] {
        try written { out in seed.withUnsafeBytes { quloud_write_key(out, $0.bytes) } }
    }

    /// SHA-256 of the last certificate of a PEM text, the one that the others rest on; nil when there is none.
    package static func fingerprint(pem: [UInt8]) -> Bytes32? {
        pem.withUnsafeBytes { buffer in
            guard let source = BIO_new_mem_buf(buffer.baseAddress, Int32(clamping: buffer.count)) else { return nil }
            defer { BIO_free(source) }
            var last: Bytes32?
            while let certificate = PEM_read_bio_X509(source, nil, nil, nil) {
                defer { X509_free(certificate) }
                last = Bytes32 { _ = X509_digest(certificate, EVP_sha256(), $0.bytes, nil) }
            }
            ERR_clear_error()
            return last
        }
    }

    private static func written(_ write: (OpaquePointer) -> Int32) throws(CryptoError) -> [UInt8] {
        // It is wiped when it is freed, which matters for keys.
        guard let out = BIO_new(BIO_s_secmem()) else { throw .initialisationFailed }
        defer { BIO_free(out) }
        guard write(out) == 1 else {
            ERR_clear_error()
            throw .malformedKey
        }
        var bytes = [UInt8](repeating: 0, count: 16 << 10)
        let count = BIO_read(out, &bytes, Int32(bytes.count))
        guard count > 0 else { throw .malformedKey }
        return Array(bytes[..<Int(count)])
    }
}
