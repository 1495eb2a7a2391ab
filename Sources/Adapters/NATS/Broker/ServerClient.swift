import FoundationEssentials

/// A connection, as the server reports it to its system account.
package struct ServerClient: Decodable, Sendable {
    package enum Login: Sendable, Equatable {
        /// It has come without credentials, or with only the link of an open network.
        case guest
        case member
        case stranger(key: String)
    }

    package let port: UInt16?
    /// nil in the only account of a closed network.
    package let account: String?
    package let authorizedUser: String?

    /// nil until it has logged in. The server puts clients without credentials into the members' account.
    package var login: Login? {
        guard let user = authorizedUser, !user.isEmpty else { return nil }
        guard user != BrokerConfig.doorUser else { return .guest }
        switch account.flatMap(BrokerConfig.Account.init) {
        case .members, nil: return .member
        case .strangers: return .stranger(key: user)
        case .visitors, .system: return .guest
        }
    }

    private struct Response: Decodable {
        struct List: Decodable { let connections: [ServerClient]? }
        let data: List
    }

    package static func newest(_ count: Int, over connection: NATSConnection) async throws -> [ServerClient] {
        let request = #"{"auth":true,"sort":"uptime","limit":\#(count)}"#
        // In a cluster, the other servers must not answer.
        let server = connection.state.server?.serverID ?? ""
        let answer = try await connection.request(
            "$SYS.REQ.SERVER.\(server).CONNZ", payload: Array(request.utf8), timeout: .seconds(5))
        let decoder = JSONDecoder()
        decoder.keyDecodingStrategy = .convertFromSnakeCase
        return try decoder.decode(Response.self, from: Data(answer.payload)).data.connections ?? []
    }
}
