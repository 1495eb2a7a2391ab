import Synchronization

/// What outages of the broker mean for a piece of work, from the moment at which it called `outagesFromNow`.
struct Outages: Sendable {
    private let network: DestinationClient.Network
    private let goesOnOverLinks: Bool
    private let partialBroadcasts: Int
    private let mended: Int

    fileprivate init(_ client: DestinationClient) {
        network = client.network
        goesOnOverLinks = client.bypassesBroker
        partialBroadcasts = network.partialBroadcasts.load(ordering: .sequentiallyConsistent)
        mended = network.watch.mended
    }

    /// Some broadcast of this process was heard only by the linked holders.
    var cutBroadcast: Bool { network.partialBroadcasts.load(ordering: .sequentiallyConsistent) != partialBroadcasts }

    /// Whether every peer could hear this work's broadcasts. If not, a peer's silence says nothing about it.
    var everybodyHeard: Bool { !goesOnOverLinks || !cutBroadcast }

    /// The broker has come back, and its members follow some seconds later.
    var peersAreReconnecting: Bool { network.watch.mended != mended }
}

extension DestinationClient {
    func outagesFromNow() -> Outages { Outages(self) }
}
