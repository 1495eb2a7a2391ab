import QuloudCore
import QuloudPresentation
import QuloudServices

extension Route {
    /// The machine's disks, and what the node keeps on them.
    static let disks: [Route] = [
        .get("disks", .session) { call in
            if let firstRun = call.service.firstRun { return .json(await firstRun.disks()) }
            return .json(await (try call.administration).disks())
        },
        .get("disks/plugged", .session) { call in
            if let firstRun = call.service.firstRun { return .json(await firstRun.pluggedDisks()) }
            return .json(await (try call.administration).pluggedDisks())
        },
        .post("stores/add", .session) { call in
            struct Body: Decodable { let name: String, store: SetupRequest.Store }
            let body = try call.body(Body.self)
            return .json(["warnings": try await call.administration.add(body.store, named: body.name)])
        },
        .post("friends-data/move", .password) { call in
            struct Body: Decodable { let disk: String }
            let (disk, administration) = (try call.body(Body.self).disk, try call.administration)
            return try call.begin("Move of other members' data") { emit in
                let folder = try await administration.moveFriendsData(to: disk) { copied, total in
                    let share = total > 0 ? 100 * min(copied, total) / total : 100
                    emit(.note(NoteReport(isWarning: false, text: "copied \(share) % of \(Wording.bytes(total))")))
                }
                return ("other members' data is now in \(folder)", nil)
            }
        },
    ]
}
