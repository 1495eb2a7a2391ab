import QuloudPage
import QuloudTestKit
import Testing

@Suite struct ManualFilesTests {
    /// Any folder with files of the served kinds will do.
    private let files = ManualFiles(folder: Checkout.path("docs"))

    private func text(_ response: HTTPResponse) -> String {
        guard case .bytes(let bytes) = response.body else { return "" }
        return String(decoding: bytes, as: UTF8.self)
    }

    @Test func aFileComesWithItsType() async {
        let response = await files.answer(["reference", "openapi.json"])
        #expect(response.status == 200)
        #expect(response.headers["Content-Type"] == "application/json")
        #expect(text(response).contains("\"openapi\""))
    }

    @Test func theFolderLeadsToTheContents() async {
        let response = await files.answer([])
        #expect(response.status == 302 && response.headers["Location"] == "/manual/index.html")
    }

    /// The checkout has a tsconfig.json beside the folder.
    @Test(arguments: [
        ["reference"], ["missing.html"], ["README.md"], ["..", "tsconfig.json"], ["../tsconfig.json"],
        ["reference/../../tsconfig.json"], ["README.md\0.html"], [String(repeating: "a", count: 5000) + ".html"],
    ])
    func nothingElseIsServed(names: [String]) async {
        let response = await files.answer(names)
        #expect(response.status == 404)
        #expect(text(response).contains("no such page"))
    }

    @Test func aProgramWithoutTheManualSaysSo() async {
        let response = await ManualFiles(folder: Checkout.path("no-such-folder")).answer(["index.html"])
        #expect(response.status == 404)
        #expect(text(response).contains("not installed"))
    }
}
