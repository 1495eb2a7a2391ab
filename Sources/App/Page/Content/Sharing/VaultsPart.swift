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
            <section id="vaults" aria-labelledby="vaults-title"><h2 id="vaults-title">Keys that friends hold</h2>
            \(asking)
            <table class="entries"><thead><tr><th scope="col">Vault</th><th scope="col">Opened by</th>
            <th scope="col">For</th></tr></thead><tbody>\(entrusted.map(row))</tbody></table></section>
            """
    }

    private var asking: HTML? {
        let open = requests.filter(\.isOpen)
        guard !open.isEmpty else { return nil }
        let items = open.map { request -> HTML in
            let end = request.readyAt.map { "gets it \(time.relative($0))" } ?? "has asked too few friends yet"
            return """
                <li>\(request.person) asks for the key to \(request.vault), and \(end).
                <button data-do="veto" data-request="\(request.id)">Say no</button></li>
                """
        }
        return "<ul class=\"requests\">\(items)</ul>"
    }

    private func row(_ vault: VaultReport) -> HTML {
        let names = vault.trustees.map { $0.count == 64 ? "node \(shortID($0))" : $0 }.joined(separator: ", ")
        let readers = vault.readers.map(\.person).joined(separator: ", ")
        return """
            <tr><td>\(vault.name)</td><td>\(vault.needed) of \(names)</td>
            <td>\(readers.isEmpty ? "nobody yet" : readers)</td></tr>
            """
    }
}
