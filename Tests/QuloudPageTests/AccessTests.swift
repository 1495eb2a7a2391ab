import QuloudArchive
import QuloudTestKit
import Testing

@testable import QuloudPage

@Suite struct AccessTests {
    private let time = ManualTime()
    private let access: Access

    init() { access = Access(time, SeededEntropy(seed: 1)) }

    private func isLetIn(with key: String?) -> Bool {
        let headers = key.map { ["authorization": "Bearer \($0)"] } ?? [:]
        return HTTPRequest(.get, "/", headers: headers).map { access.isLetIn($0) } ?? false
    }

    @Test func aCodeLetsOneBrowserIn() throws {
        let code = access.newCode()
        #expect(!isLetIn(with: code))
        let key = try #require(access.session(for: code))
        #expect(isLetIn(with: key))
        #expect(access.session(for: code) == nil)
        #expect(access.session(for: key) == nil)
        #expect(isLetIn(with: key))
    }

    @Test func aDownloadLinkWorksForAnHourAndLetsNobodyIn() {
        let ticket = access.ticket(for: Download(entries: [], format: .zip))
        #expect(access.session(for: ticket) == nil && !isLetIn(with: ticket))
        #expect(access.download(for: access.newCode()) == nil)
        for _ in 0..<2 {
            #expect(access.download(for: ticket) != nil)
            time.advance(by: .seconds(1800))
        }
        #expect(access.download(for: ticket) == nil)
    }

    @Test func whatWasNeverGivenIsNothing() {
        for key in [nil, "", "Bearer", access.newCode()] { #expect(!isLetIn(with: key)) }
    }

    @Test func everythingEnds() throws {
        let late = access.newCode()
        time.advance(by: Access.codeGoodFor + .seconds(1))
        #expect(access.session(for: late) == nil)
        let key = try #require(access.session(for: access.newCode()))
        time.advance(by: Access.sessionGoodFor - .seconds(1))
        #expect(isLetIn(with: key))
        // Counted from when it was last used.
        time.advance(by: Access.sessionGoodFor - .seconds(1))
        #expect(isLetIn(with: key))
        time.advance(by: Access.sessionGoodFor + .seconds(1))
        #expect(!isLetIn(with: key))
    }

    @Test func secretsAreLongAndDiffer() {
        let codes = Set((0..<100).map { _ in access.newCode() })
        #expect(codes.count == 100)
        #expect(codes.allSatisfy { $0.count == 25 })
    }
}
