import FoundationEssentials
import Glibc
import QuloudSystem

/// Fills catalog and index with made-up records through the real adapters, and prints as JSON what single pieces of work
/// cost then. scripts/bench compares the numbers for more and more chunks.
@main
struct Main {
    static func main() async {
        Allocator.reusesFreedMemory()
        var words = CommandLine.arguments.dropFirst()
        if words == ["--coding"] {
            guard let rates = try? CodingWork().run() else { exit(1) }
            StandardStream.output.write(rates.text + "\n")
            return
        }
        if words.first == "--rooms", words.count == 4, let ballots = words.last.flatMap(Int.init), ballots > 0 {
            return await rooms(engine: Array(words)[1], proof: Array(words)[2], ballots: ballots)
        }
        let looksIntoSnapshots = words.first == "--snapshots"
        if looksIntoSnapshots { words = words.dropFirst() }
        guard words.count == 2, let folder = words.first, let chunks = words.last.flatMap(Int.init), chunks >= 1000
        else {
            StandardStream.error.write(
                """
                Usage: quloud-bench FOLDER CHUNKS              (an empty folder, 1000 chunks or more)
                       quloud-bench --snapshots FOLDER FILES   (looks into 50 snapshots of so many files)
                       quloud-bench --coding                   (proofs and pieces on one core, GB/s, and bytes to prove all)
                       quloud-bench --rooms ENGINE PROOF N     (steps of rooms and tables; writes a proof of N ballots)

                """)
            exit(2)
        }
        do {
            if looksIntoSnapshots {
                let work = ManifestWork(path: folder + "/catalog.sqlite", files: chunks, snapshots: 50)
                StandardStream.output.write(try await work.run().text + "\n")
                return
            }
            let stopwatch = Stopwatch()
            try await CatalogWork(path: folder + "/catalog.sqlite", chunks: chunks).run(stopwatch)
            try await IndexWork(path: folder + "/index.sqlite", chunks: chunks).run(stopwatch)
            let report = JSONValue.object([.init("chunks", .integer(chunks)), .init("perItem", stopwatch.report)])
            StandardStream.output.write(report.text + "\n")
        } catch {
            StandardStream.error.write("error: \(error)\n")
            exit(1)
        }
    }

    private static func rooms(engine: String, proof: String, ballots: Int) async {
        do {
            let figures = try await RoomWork(engine: engine).run()
            try Data(SyntheticRoom.proof(ballots: ballots).utf8).write(to: URL(filePath: proof))
            StandardStream.output.write(figures.text + "\n")
        } catch {
            StandardStream.error.write("error: \(error)\n")
            exit(1)
        }
    }
}
