import QuloudServices

extension PageInvitation {
    /// The code stands behind the sign that browsers keep to themselves: no server sees it in an address, and no log.
    package var link: String { "\(address ?? "http://localhost:7856/")#code=\(code)" }

    package var text: String {
        let span = HumanText.duration(Duration(reported: goodForSeconds))
        var limit = "This link signs in one browser and expires in \(span)."
        if isInContainer == true, address?.contains("//127.") == true {
            limit +=
                "\nThe web UI listens only inside the container. To open it on the published port, run:\n"
                + "    quloud config set page.listen=0.0.0.0:7856 page.own_certificate=true"
        } else if isInContainer == true {
            limit +=
                "\nIt has the container's address. Replace that with your NAS's name or address, and the published port."
        }
        // An installation ends with this text, and so with the link.
        if let fingerprint {
            return """
                The browser will warn about the certificate, which this node made itself. Its SHA-256 fingerprint is
                \(fingerprint)
                \(limit)

                \(link)
                """
        }
        guard address == nil, let socket else { return "\(link)\n\n\(limit)" }
        return """
            The web UI listens only on a Unix socket. On your own machine, run this with the node's host name as HOST:

                ssh -L 7856:\(SafeText.line(socket)) HOST

            Then open:

                \(link)

            \(limit)
            """
    }
}
