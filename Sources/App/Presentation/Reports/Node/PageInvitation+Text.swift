import QuloudServices

extension PageInvitation {
    /// The code stands behind the sign that browsers keep to themselves: no server sees it in an address, and no log.
    package var link: String { "\(address ?? "http://localhost:7856/")#code=\(code)" }

    package var text: String {
        let span = HumanText.duration(Duration(reported: goodForSeconds))
        let limit = "It lets one browser in, within \(span). Without what follows the #, the page shows states only."
        guard address == nil, let socket else { return "\(link)\n\n\(limit)" }
        return """
            The page is on a socket only. From your own machine, with the name of this one for HOST:

                ssh -L 7856:\(SafeText.line(socket)) HOST

            and then open

                \(link)

            \(limit)
            """
    }
}
