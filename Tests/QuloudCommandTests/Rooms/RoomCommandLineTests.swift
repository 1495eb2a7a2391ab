import QuloudCore
import QuloudRooms
import Testing

@testable import quloud

@Suite struct RoomCommandLineTests {
    private func command(_ line: String) throws -> any Command {
        try CommandLineParser.parse(line.split(separator: " ").map { RawText(String($0)) }).get().command
    }

    @Test(arguments: ["--talliers ben carl", "--talliers ben --talliers carl"])
    func namesFollowTheirOption(options: String) throws {
        let parsed = try command("room create h.toml " + options) as? CreateRoomCommand
        #expect(parsed == CreateRoomCommand(file: "h.toml", talliers: ["ben", "carl"]))
    }

    @Test func actionsAreUnderstood() throws {
        #expect(try command("room create --example") is RoomExampleCommand)
        #expect(
            try command("room answer h a.toml --receipt r") as? AnswerRoomCommand
                == AnswerRoomCommand(room: "h", file: "a.toml", receipt: "r"))
        #expect(
            try command("room verify p --receipt a --receipt b --csv") as? VerifyRoomCommand
                == VerifyRoomCommand(file: "p", receipts: ["a", "b"], organiser: nil, isCSV: true))
        #expect(try (command("room join h --profile work") as? ChangeRoomCommand)?.request.profile == "work")
        #expect(
            try command("table put e e.csv --category k --amount c --decimal , --at ben carl") as? TableCommand
                == .put(
                    "e", file: "e.csv", TableReading(category: "k", amount: "c", mark: .comma), encoding: nil,
                    evaluators: ["ben", "carl"]))
        #expect(try command("bfv setup") as? BFVCommand == .setup)
    }

    @Test func aProfileHasPrivateAndPublicValues() throws {
        var request = SetProfileRequest("home")
        request.attributes = [Attribute("age", ["30-39"]), Attribute("rule", ["a=b"])]
        (request.declared, request.unset) = ([Attribute("region", ["north"])], ["fuel"])
        let parsed = try command("profile set home age=30-39 --public region=north rule=a=b --unset fuel")
        #expect(parsed as? ProfileCommand == .set(request))
    }

    @Test(arguments: [
        ("room frob h", "unknown action"), ("room join", "ROOM"), ("room open h --csv", "--csv"),
        ("room answer h --draft --receipt r", "--receipt"), ("room answer h --template --draft", "--draft"),
        ("room answer h --receipt a --receipt b", "only once"), ("room answer h a.toml --template", "a.toml"),
        ("profile set age=30", "needs a NAME"), ("profile set home age", "is not KEY=VALUE"),
        ("profile list --unset a", "--unset"), ("table put e e.csv --amount c", "--category"),
        ("table put e e.csv --category C --amount c", "the same column"),
        ("table put e e.csv --category k --amount c --decimal dot", "--decimal"),
        ("table put e e.csv --category k --amount 2 --no-header", "numbers from 1"),
        ("table put e e.csv --category k --amount c --encoding klingon", "--encoding"),
        ("table put e e.csv --category k --amount c --last-row sum", "--last-row"),
        ("table drop e --where k=a", "--where"), ("bfv install", "unknown action"),
    ])
    func mistakesAreNamed(line: String, message: String) throws {
        let error = try #require(throws: UsageError.self) { try command(line) }
        #expect(error.message.contains(message))
    }
}
