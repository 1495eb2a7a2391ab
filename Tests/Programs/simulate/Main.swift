import Dispatch
import Glibc
import QuloudSimulation
import QuloudSystem

/// `quloud-simulate`: runs worlds by their seeds. The work is done in child processes, one for each core, whose
/// dictionaries have an order that the next run repeats.
@main
enum Main {
    static func main() {
        start(Array(CommandLine.arguments.dropFirst()))
        // Ends this thread: what its stack still held would be lost for good, which the address sanitizer reports.
        dispatchMain()
    }

    private static func start(_ arguments: [String]) {
        repeatably()
        if arguments.first == "--worker" { exit(Worker.run(Array(arguments.dropFirst()))) }
        if arguments.first == "--haul" { exit(HaulReport.run(Array(arguments.dropFirst()))) }
        if arguments.first == "--long-tail" { exit(LongTailReport.run(Array(arguments.dropFirst()))) }
        if arguments.first == "--year" { exit(YearReport.run(Array(arguments.dropFirst()))) }
        if arguments.first == "--quiet" { exit(QuietReport.run(Array(arguments.dropFirst()))) }
        if arguments.first == "--members" { exit(MembersReport.run(Array(arguments.dropFirst()))) }
        if arguments.first == "--cheats" { exit(CheatReport.run(Array(arguments.dropFirst()))) }
        if arguments.first == "--durability" { exit(DurabilityReport.run(Array(arguments.dropFirst()))) }
        if arguments.first == "--scale" { exit(ScaleReport.run(Array(arguments.dropFirst()))) }
        if arguments.first == "--crashes" { exit(CrashReport.run(Array(arguments.dropFirst()))) }
        if arguments.first == "--destinations" { exit(DestinationsReport.run(Array(arguments.dropFirst()))) }
        if arguments.first == "--sources" { exit(SourcesReport.run(Array(arguments.dropFirst()))) }
        guard let request = Request(arguments) else {
            StandardStream.error.write(Request.usage)
            exit(arguments.contains("--help") || arguments.contains("-h") ? 0 : 2)
        }
        Task { exit(await Supervisor(request).run()) }
    }

    /// Dictionaries have another order in each process, unless it is told not to; and it is to do the same each time.
    private static func repeatably() {
        guard getenv("SWIFT_DETERMINISTIC_HASHING") == nil else { return }
        setenv("SWIFT_DETERMINISTIC_HASHING", "1", 1)
        execv("/proc/self/exe", CommandLine.unsafeArgv)
    }
}
