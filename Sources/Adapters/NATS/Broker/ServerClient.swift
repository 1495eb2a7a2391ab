import FoundationEssentials

/// A connection, as the server reports it to its system account.
package struct ServerClient: Decodable, Sendable {
    package let port: UInt16?
    /// These are nil until it has logged in.
    package let account: String?
    package let authorizedUser: String?

    private struct Response: Decodable {
        struct List: Decodable { let connections: [ServerClient]? }
        let data: List
    }

    package static func newest(_ count: Int, over connection: NATSConnection) async throws -> [ServerClient] {
        let request = #"{"auth":true,"sort":"uptime","limit":\#(count)}"#
        let answer = try await connection.request(
            "$SYS.REQ.SERVER.PING.CONNZ", payload: Array(request.utf8), timeout: .seconds(5))
        let decoder = JSONDecoder()
        decoder.keyDecodingStrategy = .convertFromSnakeCase
        return try decoder.decode(Response.self, from: Data(answer.payload)).data.connections ?? []
    }
}
