import QuloudCore
import QuloudCrypto
import QuloudEventLogs
import QuloudLinks
import QuloudOwner
import QuloudServices
import QuloudSystem
import QuloudTestKit
import Synchronization

/// The process was killed in the middle of it.
struct Crashed: Error {}
