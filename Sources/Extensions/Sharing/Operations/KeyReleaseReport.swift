import QuloudCore
import QuloudOwner
import QuloudServices

package struct KeyReleaseReport: Codable, Sendable, Equatable {
    package var vault: String
    package var person: String
    package var trustee: String
    package var trusteeName: String?
    package var at: Int64
}
