import CCrypto

extension Certificates {
    /// The modulus of the RSA key that a certificate is for, if it has the usual exponent and leads to one of these
    /// authorities. Intermediate authorities count as well.
    /// - Parameters:
    ///   - certificate: in DER. Intermediate certificates, which are not trusted by themselves, and padding may follow.
    ///   - authorities: in PEM.
    package static func certifiedModulus(of certificate: [UInt8], by authorities: [UInt8]) -> [UInt8]? {
        let chain = parsed(der: certificate)
        let store = X509_STORE_new()
        let context = X509_STORE_CTX_new()
        let untrusted = OPENSSL_sk_new_null()
        defer {
            X509_STORE_CTX_free(context)
            X509_STORE_free(store)
            OPENSSL_sk_free(untrusted)
            chain.forEach(X509_free)
            ERR_clear_error()
        }
        guard let leaf = chain.first, let store, let context, let untrusted else { return nil }
        add(pem: authorities, to: store)
        X509_STORE_set_flags(store, UInt(X509_V_FLAG_PARTIAL_CHAIN))
        for intermediate in chain.dropFirst() { OPENSSL_sk_push(untrusted, UnsafeRawPointer(intermediate)) }
        guard X509_STORE_CTX_init(context, store, leaf, untrusted) == 1, X509_verify_cert(context) == 1,
            let key = X509_get0_pubkey(leaf), number("e", of: key) == [1, 0, 1]
        else { return nil }
        return number("n", of: key)
    }
}

private func parsed(der: [UInt8]) -> [OpaquePointer] {
    der.withUnsafeBufferPointer { bytes in
        guard !bytes.isEmpty, let source = BIO_new_mem_buf(bytes.baseAddress, Int32(clamping: bytes.count)) else {
            return []
        }
        defer { BIO_free(source) }
        var certificates: [OpaquePointer] = []
        while let next = d2i_X509_bio(source, nil) { certificates.append(next) }
        return certificates
    }
}

private func add(pem: [UInt8], to store: OpaquePointer) {
    pem.withUnsafeBufferPointer { bytes in
        guard !bytes.isEmpty, let source = BIO_new_mem_buf(bytes.baseAddress, Int32(clamping: bytes.count)) else {
            return
        }
        defer { BIO_free(source) }
        while let authority = PEM_read_bio_X509(source, nil, nil, nil) {
            X509_STORE_add_cert(store, authority)
            X509_free(authority)
        }
    }
}

/// A parameter of a key, big-endian.
private func number(_ name: String, of key: OpaquePointer) -> [UInt8]? {
    var value: OpaquePointer?
    guard EVP_PKEY_get_bn_param(key, name, &value) == 1 else { return nil }
    defer { BN_free(value) }
    var bytes = [UInt8](repeating: 0, count: (Int(BN_num_bits(value)) + 7) / 8)
    BN_bn2bin(value, &bytes)
    return bytes
}
