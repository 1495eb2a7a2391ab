import QuloudSystem

extension InfoProbe {
    /// `greet`, off the cooperative pool.
    static func greeting(at url: String, timeout: Duration) async throws(NATSError) -> NATSServerInfo {
        let address = try BrokerAddress(url)
        let thread = BlockingPool(label: "quloud.broker.greet", width: 1)
        return try await thread.run { () throws(NATSError) -> NATSServerInfo in try greet(address, timeout: timeout) }
    }
}
