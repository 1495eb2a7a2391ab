import CCrypto

/// Only for protocols that demand it as a checksum. It protects against no attacker.
package enum MD5 {
    /// Nil where libcrypto forbids it.
    package static func hash(_ bytes: [UInt8]) -> [UInt8]? {
        var digest = [UInt8](repeating: 0, count: 16)
        return EVP_Digest(bytes, bytes.count, &digest, nil, EVP_md5(), nil) == 1 ? digest : nil
    }
}
