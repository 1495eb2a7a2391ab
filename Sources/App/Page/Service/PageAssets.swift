import CPageAssets

/// The style, scripts and icons of the web UI; embedded in the program, so that nothing comes from elsewhere.
enum PageAssets {
    static func named(_ name: String) -> HTTPResponse? {
        switch name {
        case "icon-good.svg", "favicon.ico": icon("#2f8f63")
        case "icon-note.svg": icon("#17696b")
        case "icon-attention.svg": icon("#c98a1b")
        case "icon-loss.svg": icon("#c5392f")
        default: embedded(name)
        }
    }

    private static func embedded(_ name: String) -> HTTPResponse? {
        guard !name.utf8.contains(0), let text = quloud_page_asset(name) else { return nil }
        let kind = name.hasSuffix(".css") ? "css" : "javascript"
        return HTTPResponse("text/\(kind); charset=utf-8", .bytes(Array(String(cString: text).utf8)))
    }

    /// The mark in the colour of the state, for the row of tabs.
    private static func icon(_ colour: String) -> HTTPResponse {
        let text = """
            <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 32 32" fill="\(colour)">\
            <g fill="none" stroke="\(colour)" stroke-width="3" stroke-linecap="round">\
            <circle cx="16" cy="16" r="10.5"/><path d="M18.5 17.4l11.5 6.7"/></g>\
            <circle cx="16" cy="5.5" r="4"/><circle cx="6.9" cy="21.25" r="4"/><circle cx="25.1" cy="21.25" r="4"/></svg>
            """
        return HTTPResponse("image/svg+xml", .bytes(Array(text.utf8)))
    }
}
