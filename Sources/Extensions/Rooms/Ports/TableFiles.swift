import QuloudSharing

/// Where the ciphertexts of tables are kept, and how evaluators get at them.
package protocol TableFiles: Sendable {
    typealias Read = @Sendable (ByteRange) async throws -> [UInt8]

    /// Stores a new version beside the earlier ones.
    /// - Parameter next: gives the file part by part, then nil.
    func store(_ table: String, next: @escaping @Sendable () async throws -> [UInt8]?) async throws
        -> (version: String, isProtected: Bool)
    /// Makes a code that opens this version and nothing else.
    func share(_ version: String, of table: String) async throws -> (id: String, code: Blob)
    func isShared(_ id: String) async throws -> Bool
    /// Deletes the table's other versions, and ends their shares. Returns how many there were.
    func remove(_ table: String, keeping version: String?) async throws -> Int
    /// Opens what somebody else has shared.
    func open(_ code: Blob) async throws -> Read
}
