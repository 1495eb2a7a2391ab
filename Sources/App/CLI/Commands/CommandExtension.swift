import QuloudConfiguration
import QuloudCore
import QuloudServices
import QuloudSharing

/// What an extension adds to the commands of others.
protocol CommandExtension {
    /// nil if `quloud vault` has this action from elsewhere.
    static func vaultAction(_ action: String, _ arguments: inout Arguments) throws(UsageError) -> (any Command)?
    /// Shows what this owner may do with others' vaults, short of having their keys. Returns whether there is any.
    static func showVaultAccess(_ request: AskForVaultRequest, asks: Bool, _ session: Session) async throws -> Bool
    /// Why this owner gets no key to a vault; nil if the extension knows no reason.
    static func refusal(ofVault vault: String, of owner: String?, _ session: Session) async -> Failure?
    /// Shows its own key disclosures. Returns whether there are any, and why the list may be incomplete.
    static func showReleases(afterOthers: Bool, _ session: Session) async throws -> (hasAny: Bool, gap: Failure?)
    /// For `quloud doctor`, which has made `findings` so far.
    static func examine(_ configuration: Configuration, after findings: [Finding], _ session: Session) async
        -> [Finding]
}

enum CommandExtensions {
    static var all: [any CommandExtension.Type] {
        [
            SearchCommands.self,
            JobCommands.self,
        ]
    }
}

extension CommandExtension {
    static func vaultAction(_: String, _: inout Arguments) throws(UsageError) -> (any Command)? { nil }
    static func showVaultAccess(_: AskForVaultRequest, asks _: Bool, _: Session) -> Bool { false }
    static func refusal(ofVault _: String, of _: String?, _: Session) -> Failure? { nil }
    static func showReleases(afterOthers _: Bool, _: Session) -> (hasAny: Bool, gap: Failure?) { (false, nil) }
    static func examine(_: Configuration, after _: [Finding], _: Session) -> [Finding] { [] }
}
