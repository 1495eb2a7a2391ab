import QuloudCore
import QuloudDatabases
import QuloudEventLogs
import QuloudJobs
import QuloudObjects
import QuloudPresentation
import QuloudRooms
import QuloudSearch
import QuloudServices
import QuloudSharing

/// The one list of extensions. The daemon gives them files, and the simulator gives them stores of its own.
package struct NodeExtensions: Sendable {
    package var databases = DatabaseExtension()
    package var search = SearchExtension()
    package var sharing = SharingExtension()
    package var eventLogs = EventLogExtension()
    package var objects = ObjectExtension()
    package var jobs = JobExtension()
    package var rooms = RoomExtension()
    /// nil until it has the node's keys and a store.
    package var repair: RepairExtension?

    package init() {
        search.openShared = { vault, owner, node in
            let (offer, opened) = try await VaultWish(vault, owner, nil).open(in: node)
            guard let opened else { throw VaultOfferReport(offer, node).shortfall(.current) }
            return (offer.trust.owner, BrowsedVault(opened.snapshots.reversed(), in: opened.reading.browser()))
        }
    }

    package var list: ExtensionList {
        var all: [any NodeExtension] = [databases, search, sharing, eventLogs, objects, jobs, rooms]
        if let repair { all.append(repair) }
        return ExtensionList(all)
    }
}
