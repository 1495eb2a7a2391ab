import QuloudCore

/// A connection for requests that recur. Once lost it is made anew, because only a new login shows why it fails.
package actor StandingConnection {
    private let settings: NATSSettings
    private var current: NATSConnection?

    package init(to settings: NATSSettings) { self.settings = settings }

    package func connection() async throws(FabricError) -> NATSConnection {
        if let current, current.state.link == .connected { return current }
        await close()
        let outcome = Promise<Result<NATSConnection, NATSError>>()
        // An attempt cannot be interrupted, so a cancelled caller leaves it to end by itself.
        Task { [settings] in
            do throws(NATSError) {
                outcome.fulfil(.success(.success(try await .connect(settings))))
            } catch { outcome.fulfil(.success(.failure(error))) }
        }
        guard let result = try? await outcome.value() else { throw .cancelled }
        let made = try result.mapError { FabricError($0) }.get()
        current = made
        return made
    }

    package func close() async {
        let old = current
        current = nil
        await old?.close()
    }
}
