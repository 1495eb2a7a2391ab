import QuloudCore
import QuloudOwner
import QuloudServices

package struct EndedShareReport: Codable, Sendable, Equatable {
    package var id: String
    package var isResealed: Bool
}
