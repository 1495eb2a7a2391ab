import QuloudCore
import QuloudServices

extension Recoverability {
    /// - Parameter offline: the names of the holders that do not answer.
    func findings(offline: [String], _ time: TimeText) -> [Finding] {
        backups.flatMap { $0.shrinkFindings(time) + [$0.unrestorable(offline), $0.weakness].compactMap(\.self) }
            + [siteFinding].compactMap(\.self) + keyFindings
    }

    private var keyFindings: [Finding] {
        Dictionary(grouping: keys.filter { !$0.isObtainable }, by: \.vault).sorted { $0.key < $1.key }.map {
            vault, keys in
            let (name, people) = (SafeText.line(vault), keys.map { SafeText.line($0.person) }.joined(separator: ", "))
            return Finding(
                .attention, .keyUnobtainable, of: vault,
                "\(people) could not obtain the key to vault \(name): \(keys.first?.problem ?? "")",
                hint:
                    "start the offline nodes and run quloud requests, or name other trustees: quloud vault trust \(name) FRIEND..."
            )
        }
    }

    private var siteFinding: Finding? {
        let exposed = backups.filter { $0.siteOnlyBytes > 0 || $0.needsOffSiteCopies }
        guard !exposed.isEmpty else { return nil }
        let names = exposed.map(\.title).joined(separator: ", ")
        let bytes = HumanText.bytes(Int(exposed.reduce(0) { $0 + $1.siteOnlyBytes }))
        let canBeFixed = exposed.contains(where: \.needsOffSiteCopies)
        return Finding(
            canBeFixed ? .attention : .note, .siteOnly,
            "\(bytes) of \(names) would not survive the loss of this site (\(SafeText.line(site)))",
            hint: (canBeFixed ? "quloud heal copies it to a holder elsewhere" : "add a holder at another site")
                + "; quloud status --if-lost this-site lists the files")
    }
}

extension Recoverability.Item {
    var title: String { SafeText.line(kind == .set || kind == .folders ? name : "\(kind.rawValue) \(name)") }

    fileprivate func shrinkFindings(_ time: TimeText) -> [Finding] {
        shrunk.map { folder in
            let path = SafeText.line(folder.path.text)
            return Finding(
                .attention, .sourceShrunk, of: "\(name) \(folder.path.text)",
                "most or all files of \(path), or of a folder in it, are missing from the last backup; snapshot "
                    + "\(shortID(folder.snapshot)) of \(time.date(folder.snapshotAt)) has them and is kept",
                hint:
                    "mount the disk and back up again; if they are meant to be gone: quloud accept \(kind == .set ? title : path)"
            )
        }
    }

    fileprivate func unrestorable(_ offline: [String]) -> Finding? {
        guard !survivesMachineLoss else { return nil }
        let list = "quloud status --if-lost this-machine lists the files"
        guard lostBytes == 0 else {
            // Lost chunks have a finding of their own until the owner accepts the loss. The newest backup stays broken.
            return Finding(
                .attention, .notRestorable, of: name, "the newest backup of \(title) cannot be recovered completely",
                hint: "back it up again, or run quloud heal; \(list)")
        }
        let what = isRestorable ? "could not be recovered without this machine" : "cannot be restored now"
        guard storedSpareHolders >= 0 else {
            return Finding(.attention, .notRestorable, of: name, "\(title) \(what)", hint: "run quloud heal; \(list)")
        }
        guard let first = offline.first else {
            return Finding(
                .attention, .notRestorable, of: name, "\(title) \(what): holders failed to prove copies",
                hint: "quloud audit checks them again")
        }
        return Finding(
            .attention, .notRestorable, of: name, "\(title) \(what): \(HumanText.offline(offline))",
            hint: "bring it back online; if it is gone for good: quloud friends lost \(SafeText.line(first))")
    }

    fileprivate var weakness: Finding? {
        guard isTooWeak, kind != .log, storedSpareHolders >= 0 else { return nil }
        return Finding(
            .attention, .redundancyWeak, of: name,
            "\(title) survives \(HumanText.count(storedSpareHolders, "lost holder")), not \(wantedSpareHolders)",
            hint: "run quloud heal; if this stays, the data was erasure-coded earlier: quloud key rotate --reseal")
    }
}

extension HumanText {
    /// "garden is offline", "garden and carl are offline".
    static func offline(_ names: [String]) -> String {
        let names = names.map(SafeText.line)
        guard names.count > 1, let last = names.last else { return "\(names.first ?? "a holder") is offline" }
        return "\(names.dropLast().joined(separator: ", ")) and \(last) are offline"
    }
}
