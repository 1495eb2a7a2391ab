import QuloudCore
import QuloudPresentation
import QuloudSearch

extension Route {
    /// Asking is a `DataRoute`.
    static let search: [Route] = [
        .post("vaults/index", .session) { call in
            struct Body: Decodable { let vault: String }
            let vault = try call.body(Body.self).vault
            return try call.begin("Indexing of \(vault)", UpdateIndexRequest(vault)) { report in
                (report.text(namesAll: false) + (report.warning.map { "\n" + $0 } ?? ""), nil)
            }
        }
    ]
}
