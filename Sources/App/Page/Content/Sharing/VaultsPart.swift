import QuloudPresentation
import QuloudServices

/// Who may have keys to vaults, and who asks for one now.
struct VaultsPart {
    let vaults: [VaultReport]
    let requests: [KeyRequestReport]
    let time: TimeText

    private var entrusted: [VaultReport] { vaults.filter { $0.needed > 0 } }

    var html: HTML? {
        guard !entrusted.isEmpty else { return nil }
        return """
            <section id="vaults" aria-labelledby="vaults-title"><h2 id="vaults-title">Vault keys held by trustees</h2>
            \(asking)
            <table class="entries"><thead><tr><th scope="col">Vault</th><th scope="col">Trustees needed</th>
            <th scope="col">Readers</th></tr></thead><tbody>\(entrusted.map(row))</tbody></table></section>
            """
    }

    private var asking: HTML? {
        let open = requests.filter(\.isOpen)
        guard !open.isEmpty else { return nil }
        let items = open.map { request -> HTML in
            let ready = request.readyAt.map { $0 > time.now ? time.words($0) : "now" }
            let when = ready ?? "once enough trustees have been asked"
            return """
                <li>\(request.person) has requested the key to vault \(request.vault) and can get it \(when).
                <button data-do="veto" data-request="\(request.id)">Veto</button></li>
                """
        }
        return "<ul class=\"requests\">\(items)</ul>"
    }

    private func row(_ vault: VaultReport) -> HTML {
        let names = vault.trustees.map { $0.count == 64 ? "node \(shortID($0))" : $0 }.joined(separator: ", ")
        let readers = vault.readers.map(\.person).joined(separator: ", ")
        return """
            <tr><td>\(vault.name)</td><td>\(vault.needed) of \(names)</td>
            <td>\(readers.isEmpty ? "none yet" : readers)</td></tr>
            """
    }
}
