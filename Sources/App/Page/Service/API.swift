/// `/api/v1`: what the web UI shows and does. docs/reference/api.md describes it.
enum API {
    static let routes =
        [
            Route.node, Route.files, Route.history, Route.settings, Route.members, Route.sharing, Route.jobs,
            Route.rooms, Route.setup, Route.restores, Route.disks, Route.stores, Route.search,
        ]
        .flatMap(\.self)

    /// Whether there is something at this place, for whoever may see it.
    static func knows(_ place: [String]) -> Bool { place.starts(with: ["api", "v1"]) }

    /// For a caller with full access; nil where there is no such route.
    static func answer(_ call: Call) async throws -> HTTPResponse? {
        let (place, isAction) = (Array(call.request.place.dropFirst(2)), call.request.method == .post)
        guard knows(call.request.place), let route = routes.first(where: { $0.matches(place, isAction: isAction) })
        else { return nil }
        try await call.require(route.right)
        return try await route.answer(call)
    }
}
