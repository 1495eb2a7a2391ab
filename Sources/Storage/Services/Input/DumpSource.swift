import QuloudOwner

/// A database of a server, as `postgresql://USER@HOST:PORT/NAME` or `mariadb://…` names it. Without a host it is reached
/// through the server's own socket.
///
/// Each part is checked strictly, because the dump programs take a name for options or for a connection string.
package struct DumpSource: Sendable, Equatable {
    package enum Server: String, Sendable { case postgresql, mariadb }

    package let server: Server
    package let user: String
    package let host: String
    package let port: UInt16
    package let database: String

    package init(_ text: String) throws(InputProblem) {
        let form = InputProblem("is not of the form postgresql://USER@HOST:PORT/NAME or mariadb://USER@HOST:PORT/NAME")
        let parts = text.split(separator: "/", omittingEmptySubsequences: false)
        let schemes: [Substring: Server] = [
            "postgresql:": .postgresql, "postgres:": .postgresql, "mariadb:": .mariadb, "mysql:": .mariadb,
        ]
        // First, because a password may contain any of the separators.
        if let start = text.firstIndex(of: "/"), let end = text.lastIndex(of: "@"), start < end,
            text[start..<end].contains(":")
        {
            throw InputProblem("must not contain the password; save that with `quloud sets password`")
        }
        guard parts.count == 4, parts[1].isEmpty, let server = schemes[parts[0]] else { throw form }
        let login = parts[2].split(separator: "@", omittingEmptySubsequences: false)
        guard login.count == 2 else { throw form }
        var (host, port) = (login[1], server == .postgresql ? 5432 : 3306)
        if let colon = host.lastIndex(of: ":"), !host[colon...].contains("]") {
            guard let number = String(host[colon...].dropFirst()).digitsValue, (1...65535).contains(number) else {
                throw form
            }
            (host, port) = (host[..<colon], number)
        }
        let isLiteral = host.first == "[" && host.last == "]" && host.count > 2
        if isLiteral { host = host.dropFirst().dropLast() }
        guard Self.isPlain(login[0]), Self.isPlain(parts[3]),
            isLiteral
                ? host.allSatisfy({ $0.isASCII && $0.isHexDigit || $0 == ":" }) : host.isEmpty || Self.isPlain(host)
        else {
            throw InputProblem(
                "may contain only letters, digits, dots, dashes and underscores in its user, host and name")
        }
        (self.server, user, self.host, self.port, database) = (
            server, String(login[0]), host.lowercased(), UInt16(port), String(parts[3])
        )
    }

    private static func isPlain(_ part: Substring) -> Bool {
        (1...100).contains(part.utf8.count) && part.first != "-" && part.first != "."
            && part.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber) || "._-".contains($0) }
    }

    /// A saved password belongs to this, so another host never gets it.
    package var login: String { "\(server.rawValue)://\(user)@\(host):\(port)" }

    /// Of its dump in a snapshot.
    package var path: String {
        let place =
            (host.isEmpty ? "local" : host.replacing(":", with: ".")) + ([5432, 3306].contains(port) ? "" : "-\(port)")
        return "\(DumpFormat.folder)/\(server.rawValue)-\(place)/\(database).sql"
    }
}
