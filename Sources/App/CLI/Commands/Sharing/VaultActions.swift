import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices
import QuloudSharing

struct EntitleCommand: Command {
    var name: String
    /// nil with a passphrase.
    var card: RawText?
    var from: Timestamp?
    var until: Timestamp?
    var delay: Duration = .zero
    var isTransferable = false
    var isJobsOnly = false
    var passphrase: VaultPassphrase?
    /// What the entitlement of a passphrase is called.
    var person: String?

    func run(_ session: Session) async throws {
        let key = try await passphrase?.key(of: name, isNew: true, session)
        var request = EntitleRequest(
            try card.map { try session.text(in: $0) } ?? key?.card(of: person ?? "passphrase") ?? "", to: name,
            from: from?.milliseconds,
            until: until?.milliseconds, delay: delay, isTransferable: isTransferable)
        request.isJobsOnly = isJobsOnly
        var report = try await session.perform(request)
        // There is nobody to compare them with.
        if key != nil { report.cardWords = nil }
        try session.conclude(report, text: report.text(.current), report.shortfall)
    }
}

/// `quloud vault request` and `quloud vault transfer`.
struct VaultRequestCommand: Command {
    /// Empty: shows what there is.
    var name: String
    /// A file with a card, or a name.
    var owner: RawText?
    var trustee: String?
    /// A file with the card of who is to have the right.
    var successor: RawText?
    var passphrase: VaultPassphrase?

    func run(_ session: Session) async throws {
        var request = AskForVaultRequest(
            name, of: owner.map(session.card), via: trustee, successor: try successor.map { try session.text(in: $0) })
        if passphrase != nil, name.isEmpty {
            throw UsageError("--passphrase needs the vault's NAME", hint: "run `quloud help vault` for usage")
        }
        request.passphrase = try await passphrase?.key(of: name, isNew: false, session)
        let offers: [VaultOfferReport]
        do {
            offers = try await session.perform(request)
        } catch let failure as Failure where failure.kind == .notFound && passphrase == nil && successor == nil {
            guard try await showsOtherAccess(request, asks: true, session) else { throw failure }
            return
        }
        if name.isEmpty, !session.options.json, trustee == nil {
            let hasOtherAccess = try await showsOtherAccess(request, asks: false, session)
            if offers.isEmpty, hasOtherAccess { return }
        }
        guard !offers.isEmpty || session.options.json else {
            return session.output.note("none of the members that responded holds a vault key for you")
        }
        if session.options.json {
            for offer in offers { session.output.result(offer, text: "") }
        } else if successor != nil {
            session.output.text(
                "transfer requested; it takes effect when the owner's node next contacts the trustees, "
                    + "within ten minutes if that node is running\n")
        } else {
            session.output.text(offers.map { $0.text(.current) + "\n" }.joined())
            if passphrase != nil { session.output.note(VaultPassphrase.reminder) }
        }
    }

    private func showsOtherAccess(_ request: AskForVaultRequest, asks: Bool, _ session: Session) async throws -> Bool {
        for one in CommandExtensions.all where try await one.showVaultAccess(request, asks: asks, session) {
            return true
        }
        return false
    }
}

struct OpenVaultCommand: Command {
    var name: String
    var owner: RawText?
    var trustee: String?
    var snapshot: String?
    var target: RawText
    var overwrite = false
    var passphrase: VaultPassphrase?

    func run(_ session: Session) async throws {
        var request = OpenVaultRequest(
            name, of: owner.map(session.card), via: trustee, snapshot: snapshot, target: session.absolute(target),
            overwrite: overwrite)
        request.passphrase = try await passphrase?.key(of: name, isNew: false, session)
        let report: OpenedVaultReport
        do {
            report = try await session.performWithRightsOfRoot(request)
        } catch let failure as Failure where failure.kind == .notFound && passphrase == nil {
            throw await session.refusal(ofVault: name, of: request.owner) ?? failure
        }
        guard let restore = report.restore else {
            if passphrase != nil { session.output.note(VaultPassphrase.reminder) }
            throw report.offer.shortfall(.current)
        }
        try session.conclude(report, text: report.text(.current), restore.shortfall)
    }
}

extension Session {
    /// Why this owner gets no key to a vault, if an extension knows.
    func refusal(ofVault vault: String, of owner: String?) async -> Failure? {
        for one in CommandExtensions.all {
            if let reason = await one.refusal(ofVault: vault, of: owner, self) { return reason }
        }
        return nil
    }

    /// The text of a file with somebody's card, or what was typed.
    func card(_ owner: RawText) -> String { (try? text(in: owner)) ?? owner.text }
}

/// Where the passphrase of a vault comes from.
struct VaultPassphrase: Sendable, Equatable {
    static let reminder = "add --passphrase or --passphrase-file to every `quloud vault request` and `open`"

    /// nil to prompt for it.
    var file: RawText?

    func key(of vault: String, isNew: Bool, _ session: Session) async throws -> PassphraseKey {
        try await QuloudNode.passphraseKey(of: vault, in: file.map { session.absolute($0).text }, isNew: isNew)
    }
}
