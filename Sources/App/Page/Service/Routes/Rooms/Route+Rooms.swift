import QuloudPresentation
import QuloudRooms
import QuloudServices

extension Route {
    /// Taking part in rooms.
    static let rooms: [Route] = [
        .get("rooms") { .json(try await $0.perform(RoomsRequest()).get()) },
        .get("rooms/*/result") { .json(try await $0.perform(RoomResultRequest($0.subject)).get()) },
        .get("profiles") { .json(try await $0.perform(ProfilesRequest(withEarlier: false)).get()) },
        .post("profiles/set", .session) { call in
            struct Body: Decodable { let profile: String, attributes: [Attribute], publicAttributes: [Attribute] }
            let body = try call.body(Body.self)
            var request = SetProfileRequest(body.profile)
            (request.attributes, request.declared) = (body.attributes, body.publicAttributes)
            return .json(try await call.perform(request).get())
        },
        change(.join), change(.tally), change(.open), change(.close),
        step("consider") { _ in .consider },
        step("match") { _ in .match },
        step("draft") { .draft(try $0.body(Answers<RoomAnswer?>.self).answers) },
        step("send") { .send(try $0.body(Answers<RoomAnswer>.self).answers) },
    ]

    private struct Answers<Answer: Decodable>: Decodable { let answers: [Answer] }

    private static func change(_ action: ChangeRoomRequest.Action) -> Route {
        .post("rooms/*/\(action.rawValue)", .session) {
            .json(try await $0.perform(ChangeRoomRequest(action, $0.subject)).get())
        }
    }

    private static func step(
        _ name: String, _ action: @escaping @Sendable (Call) throws -> AnswerRoomRequest.Action
    ) -> Route {
        .post("rooms/*/\(name)", .session) { call in
            let report = try await call.perform(AnswerRoomRequest(call.subject, try action(call))).get()
            return .outcome(report, report.room.consentText)
        }
    }
}
