import CCrypto
import Glibc

/// X.509 certificates, as far as a node has to tell of them.
package enum Certificates {
    /// When each certificate of a PEM file ends, in seconds since 1970. What is no certificate is passed over.
    package static func ends(pem: [UInt8]) -> [Int64] {
        pem.withUnsafeBytes { buffer in
            // The memory is read in place, and only while `body` runs.
            guard let source = BIO_new_mem_buf(buffer.baseAddress, Int32(clamping: buffer.count)) else { return [] }
            defer { BIO_free(source) }
            var ends: [Int64] = []
            while let certificate = PEM_read_bio_X509(source, nil, nil, nil) {
                defer { X509_free(certificate) }
                var parts = tm()
                guard ASN1_TIME_to_tm(X509_get0_notAfter(certificate), &parts) == 1 else { continue }
                ends.append(Int64(timegm(&parts)))
            }
            // That there are no more is an error to the library, which it would tell the next caller.
            ERR_clear_error()
            return ends
        }
    }
}
