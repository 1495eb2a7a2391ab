import QuloudCore

/// A request that could not be made, because the broker is away and the holder has no link. It says nothing about the
/// holder.
struct OutOfReach: Error {}

extension OwnerContext {
    /// Whether a request failed only because its holder is out of reach, so that the audit can go on with the others.
    /// If the broker was waited for in vain, no holder had a link, and the audit fails.
    /// - Parameter start: the uptime at which the request was made.
    func isOutOfReach(_ error: any Error, askedAt start: Duration) -> Bool {
        (error as? FabricError)?.isOfBroker == true
            && (time.uptime - start < settings.brokerPatience || settings.brokerPatience == .zero && links != nil)
    }
}
