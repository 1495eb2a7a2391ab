import CCrypto

extension Certificates {
    /// The modulus of the RSA key that a certificate is for, if it has the usual exponent and leads to one of these
    /// authorities. Intermediate authorities count as well.
    /// - Parameters:
    ///   - certificate: in DER. A TPM may pad it.
    ///   - authorities: in PEM.
    package static func certifiedModulus(of certificate: [UInt8], by authorities: [UInt8]) -> [UInt8]? {
        var modulus = [UInt8](repeating: 0, count: 512)
        let count = quloud_certified_modulus(
            certificate, certificate.count, authorities, Int32(clamping: authorities.count), &modulus, 512)
        return count > 0 ? Array(modulus.prefix(Int(count))) : nil
    }
}
