import QuloudCore

extension Route {
    /// The first run.
    static let setup: [Route] = [
        .get("setup", .session) { .json(try $0.firstRun.state()) },
        .post("setup", .session) { call in
            // Otherwise a restart would lock the user out of the node that they have just made.
            guard call.service.access.login.hasPassword else { throw Refusal.noPassword }
            try await call.firstRun.begin(try call.body())
            return .json([String: String](), status: 202)
        },
        .post("setup/sources", .session) { call in
            try call.firstRun.supply(try call.body())
            return .json([String: String](), status: 202)
        },
        .post("setup/cancel", .session) { call in
            await (try call.firstRun).cancel()
            return .empty
        },
        .post("setup/finish", .session) { call in
            try call.service.firstRun?.finish()
            return .empty
        },
    ]
}

extension Call {
    fileprivate var firstRun: any FirstRun {
        get throws(Failure) {
            guard let firstRun = service.firstRun else { throw Failure(.notFound, "this node is already set up") }
            return firstRun
        }
    }
}
