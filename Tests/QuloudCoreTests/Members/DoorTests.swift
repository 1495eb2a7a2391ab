import QuloudCrypto
import Testing

@testable import QuloudCore

/// Guests with right and wrong codes, and somebody in between.
@Suite struct DoorTests {
    private static let channel = JoinChannel(authority: SHA256.hash([1]))
    private static let now = Timestamp(seconds: 1_800_000_000)

    private static func invitation(_ number: UInt16, _ words: String = "river ladder") -> Invitation {
        Invitation(
            code: InviteCode(number: number, words: words.split(separator: " ").map(String.init)),
            name: "garden\(number)", expires: now.advanced(by: .seconds(600)))
    }

    /// Lets in whoever knows the code, and does nothing else.
    private struct Line: DoorLine {
        let door: Door
        var now = DoorTests.now
        let admitted = Gathered<GuestCard>()
        let guessed = Gathered<Invitation>()

        func ask(_ message: [UInt8]) async throws(FabricError) -> [UInt8] {
            do throws(any Error) {
                switch try door.answer(message, now: now) {
                case .reply(let reply): return reply
                case .guessed(let invitation, let reply):
                    guessed.add(invitation)
                    return reply
                case .guest(let card, let invitation, let visit):
                    admitted.add(card)
                    return try door.reply(
                        Welcome(
                            name: invitation.name, host: NodeID(SHA256.hash([2])), hostName: "attic",
                            fabricKey: SHA256.hash([3])), to: visit)
                }
            } catch { throw FabricError(.timeout, "\(error)") }
        }
    }

    @Test func aCodeHasTwoWordsOf2048AndATokenTwelve() {
        let words = (0..<4000).flatMap { _ in InviteCode.random(number: 1, isTicket: true).words }
        #expect(words.count == 4000 * 12 && Set(words).count == 2048)
        #expect(InviteCode.random(number: 1, isTicket: false).words.count == 2)
    }

    private func guest(_ code: String, channel: JoinChannel = channel, seed: UInt8 = 9) throws -> Guest {
        let keys = try NodeKeys(secret: SecretBytes(copying: [UInt8](repeating: seed, count: 32)))
        return Guest(try InviteCode(typed: code), over: channel, as: keys, login: SHA256.hash([seed]))
    }

    private func outcome(_ guest: Guest, _ line: Line) async -> JoinError? {
        do {
            _ = try await guest.join(over: line)
            return nil
        } catch { return error as? JoinError }
    }

    @Test func whoKnowsTheCodeIsLetInOnce() async throws {
        let line = Line(door: Door([Self.invitation(7)], over: Self.channel))
        let welcome = try await guest("7 River-LADDER").join(over: line)
        #expect(welcome.name == "garden7" && welcome.hostName == "attic")
        #expect(line.admitted.all.map(\.login) == [SHA256.hash([9])])
        #expect(await outcome(try guest("7-river-ladder", seed: 8), line) == .notInvited)
        #expect(line.admitted.all.count == 1)
    }

    @Test func aWrongCodeVoidsTheInvitation() async throws {
        let line = Line(door: Door([Self.invitation(7), Self.invitation(8)], over: Self.channel))
        #expect(await outcome(try guest("7-river-lady"), line) == .wrongCode)
        #expect(line.guessed.all.map(\.name) == ["garden7"])
        #expect(await outcome(try guest("7-river-ladder"), line) == .notInvited)
        #expect(await outcome(try guest("8-river-ladder"), line) == nil)
    }

    /// Visits that began before the first wrong guess are worth nothing after it.
    @Test func manyVisitsAreOneGuess() async throws {
        let door = Door([Self.invitation(7)], over: Self.channel)
        struct Held: DoorLine {
            let line: Line
            let isHeld: Promise<Void>
            func ask(_ message: [UInt8]) async throws(FabricError) -> [UInt8] {
                if (try? JoinHello(message)) == nil { _ = try? await isHeld.value() }
                return try await line.ask(message)
            }
        }
        let (line, isHeld) = (Line(door: door), Promise<Void>())
        let early = Task { [guest = try guest("7-river-ladder")] in
            try? await guest.join(over: Held(line: line, isHeld: isHeld))
        }
        while line.door.invitations.isEmpty { await Task.yield() }
        #expect(await outcome(try guest("7-zoo-zoo"), line) == .wrongCode)
        isHeld.fulfil(.success(()))
        #expect(await early.value == nil)
        #expect(line.admitted.all.isEmpty)
    }

    /// Whoever shows each side another broker has another authority, and learns no more than that the invitation is void.
    @Test func somebodyInBetweenIsNoticed() async throws {
        let line = Line(door: Door([Self.invitation(7)], over: Self.channel))
        let other = JoinChannel(authority: SHA256.hash([99]))
        #expect(await outcome(try guest("7-river-ladder", channel: other), line) == .wrongCode)
        #expect(line.admitted.all.isEmpty && line.guessed.all.count == 1)
    }

    @Test func anInvitationEnds() async throws {
        var line = Line(door: Door([Self.invitation(7)], over: Self.channel))
        line.now = Self.now.advanced(by: .seconds(601))
        #expect(await outcome(try guest("7-river-ladder"), line) == .notInvited)
    }

    @Test func aTicketOutlivesAWrongOne() async throws {
        let words = [String](repeating: "abandon", count: 12).joined(separator: " ")
        let line = Line(door: Door([Self.invitation(3, words)], over: Self.channel))
        #expect(
            await outcome(try guest("3 " + words.replacing("abandon", with: "zoo", maxReplacements: 1)), line)
                == .wrongCode)
        #expect(await outcome(try guest("3 " + words), line) == nil)
    }

    @Test(arguments: [
        "", "7", "7-river", "river-ladder", "7-river-ladder-zoo", "70000-river-ladder", "7-river-laddr",
    ])
    func whatIsNoCodeIsRefused(_ text: String) {
        #expect(throws: JoinError.self) { try InviteCode(typed: text) }
    }
}
