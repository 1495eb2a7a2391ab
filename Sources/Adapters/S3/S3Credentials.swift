/// An access key. Printing or dumping one shows nothing of it.
package struct S3Credentials: Sendable, Equatable, CustomStringConvertible, CustomReflectable {
    let keyID: String
    let secret: String
    let sessionToken: String?

    /// What is wrong with a credentials file. It never quotes the file.
    package struct Problem: Error, Equatable, CustomStringConvertible {
        package let description: String
    }

    package init(file: [UInt8]) throws(Problem) {
        let fields = try CredentialsFile.key(in: file)
        guard let keyID = fields[.keyID], let secret = fields[.secret] else {
            let missing: CredentialsFile.Field = fields[.keyID] == nil ? .keyID : .secret
            throw Problem(description: "it needs a line \"\(missing.rawValue) = ...\", or that field in CSV or JSON")
        }
        (self.keyID, self.secret, sessionToken) = (keyID, secret, fields[.token])
    }

    /// A file with this key alone. The one that it came from may also have other keys, or a console's password.
    package var file: [UInt8] {
        let fields: [(CredentialsFile.Field, String?)] = [(.keyID, keyID), (.secret, secret), (.token, sessionToken)]
        return Array(
            fields.compactMap { field, value in value.map { "\(field.rawValue) = \"\($0)\"\n" } }.joined().utf8)
    }

    package var description: String { "(S3 credentials)" }
    package var customMirror: Mirror { Mirror(self, children: []) }
}
