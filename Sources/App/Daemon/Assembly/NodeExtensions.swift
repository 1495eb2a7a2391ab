import QuloudDatabases
import QuloudEventLogs
import QuloudSearch
import QuloudServices
import QuloudSharing

/// The one list of extensions. The daemon gives them files, and the simulator gives them stores of its own.
package struct NodeExtensions: Sendable {
    package var databases = DatabaseExtension()
    package var search = SearchExtension()
    package var sharing = SharingExtension()
    package var eventLogs = EventLogExtension()

    package init() {}

    package var list: ExtensionList { ExtensionList([databases, search, sharing, eventLogs]) }
}
