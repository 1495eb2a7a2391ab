import Dispatch

extension InfoProbe {
    /// `greet`, off the cooperative pool.
    static func greeting(at url: String, timeout: Duration) async throws(NATSError) -> NATSServerInfo {
        let address = try BrokerAddress(url)
        let greeting: Result<NATSServerInfo, NATSError> = await withCheckedContinuation { continuation in
            DispatchQueue(label: "quloud.broker.greet").async {
                do throws(NATSError) {
                    continuation.resume(returning: .success(try greet(address, timeout: timeout)))
                } catch {
                    continuation.resume(returning: .failure(error))
                }
            }
        }
        return try greeting.get()
    }
}
