/// Something that is sent to a web server.
package struct WebRequest: Sendable {
    package var address: String
    /// "Name: value", without line breaks.
    package var headers: [String]
    package var body: [UInt8]
    /// For all of it, from the look-up of the name to the answer.
    package var timeout: Duration = .seconds(60)
    /// How much of the answer is kept.
    package var answerMax = 500
    /// Ignores the proxy that the environment names.
    package var isDirect = false

    package init(to address: String, headers: [String] = [], body: [UInt8] = []) {
        (self.address, self.headers, self.body) = (address, headers, body)
    }
}

package struct WebAnswer: Sendable, Equatable {
    package let status: Int
    /// The beginning of what the server said.
    package let text: String
}

/// The server was not reached, or did not answer in time. Never with an address, which may be a secret by itself.
package struct WebError: Error, Sendable, CustomStringConvertible {
    package enum Cause: Sendable {
        case connection, proxy, certificate
        /// The request was sent.
        case silence
    }

    package let description: String
    package var cause = Cause.connection
}
