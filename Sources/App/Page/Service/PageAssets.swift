/// The style, scripts and icons of the web UI; embedded in the program, so that nothing comes from elsewhere.
enum PageAssets {
    static func named(_ name: String) -> HTTPResponse? {
        switch name {
        case "page.css": HTTPResponse("text/css; charset=utf-8", .bytes(PackageResources.page_css))
        case "icon-good.svg", "favicon.ico": icon("#2f8f63")
        case "icon-note.svg": icon("#17696b")
        case "icon-attention.svg": icon("#c98a1b")
        case "icon-loss.svg": icon("#c5392f")
        default: scripts[name].map { HTTPResponse("text/javascript; charset=utf-8", .bytes($0)) }
        }
    }

    private static let scripts: [String: [UInt8]] = [
        "activity.js": PackageResources.activity_js,
        "api.js": PackageResources.api_js,
        "backups.js": PackageResources.backups_js,
        "charts.js": PackageResources.charts_js,
        "dialogs.js": PackageResources.dialogs_js,
        "dom.js": PackageResources.dom_js,
        "findings.js": PackageResources.findings_js,
        "format.js": PackageResources.format_js,
        "forms.js": PackageResources.forms_js,
        "friends.js": PackageResources.friends_js,
        "icons.js": PackageResources.icons_js,
        "login.js": PackageResources.login_js,
        "overview.js": PackageResources.overview_js,
        "page.js": PackageResources.page_js,
        "phrase.js": PackageResources.phrase_js,
        "picker.js": PackageResources.picker_js,
        "restore.js": PackageResources.restore_js,
        "rooms.js": PackageResources.rooms_js,
        "saving.js": PackageResources.saving_js,
        "selection.js": PackageResources.selection_js,
        "set-editor.js": PackageResources.set_editor_js,
        "settings.js": PackageResources.settings_js,
        "setup.js": PackageResources.setup_js,
        "sharing.js": PackageResources.sharing_js,
        "state.js": PackageResources.state_js,
    ]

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
