/// What the page is made of besides text; embedded in the program, so that nothing comes from elsewhere.
enum PageAssets {
    static func named(_ name: String) -> HTTPResponse? {
        switch name {
        case "page.css": HTTPResponse("text/css; charset=utf-8", .bytes(PackageResources.page_css))
        case "page.js": HTTPResponse("text/javascript; charset=utf-8", .bytes(PackageResources.page_js))
        case "icon-good.svg", "favicon.ico": icon("#2f7d5b")
        case "icon-note.svg": icon("#4a6fa5")
        case "icon-attention.svg": icon("#b7791f")
        case "icon-loss.svg": icon("#b3392f")
        default: nil
        }
    }

    /// A dot in the colour of the state: seen in the row of tabs.
    private static func icon(_ colour: String) -> HTTPResponse {
        let text = """
            <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 16 16"><circle cx="8" cy="8" r="6.5" fill="\(colour)"/></svg>
            """
        return HTTPResponse("image/svg+xml", .bytes(Array(text.utf8)))
    }
}
