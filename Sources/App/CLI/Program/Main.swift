import Glibc
import QuloudCore
import QuloudDaemon
import QuloudSystem

@main
struct Main {
    static func main() async {
        Allocator.reusesFreedMemory()
        QuloudNode.harden()
        Signals.ignoreBrokenPipes()
        ProcessPriority.silenceDispatch()
        if let status = DatabaseChild.run() { exit(status) }
        if let status = HelperService.run() { exit(status) }
        if let status = await StartNotice.run() { exit(status) }
        if let status = await BrokerService.run() { exit(status) }
        if let status = await RcloneService.run() { exit(status) }
        if let status = await SandboxService.run() { exit(status) }
        exit(await run())
    }

    /// Returns before the process exits, so that a leak checker finds only real leaks.
    private static func run() async -> Int32 {
        // Not those of Swift, which mends what is not UTF-8.
        let words = ProcessArguments.all().dropFirst().map { RawText(bytes: $0) }
        if words.isEmpty {
            // As git does: it helps a person, and a script whose command is missing still fails.
            Output(GlobalOptions()).text(HelpCommand.text(on: nil))
            return Failure.Kind.usage.rawValue
        }
        switch CommandLineParser.parse(words) {
        case .success(let invocation):
            do {
                let session = Session(invocation.options)
                if invocation.command.worksAsNode { try session.becomeUserOfNode() }
                if !(invocation.command is NodeCommand), let setup = session.setupContact {
                    try await setup.visiting { try await invocation.command.run(session) }
                } else {
                    try await invocation.command.run(session)
                }
                try ResultStream.requireWhole()
                return 0
            } catch {
                return end(error, invocation.options)
            }
        case .failure(let error):
            // The command line could not be read, but how to answer mostly can.
            return end(error, GlobalOptions(json: words.prefix { $0 != "--" }.contains("--json")))
        }
    }

    private static func end(_ error: any Error, _ options: GlobalOptions) -> Int32 {
        Output(options).failure(error)
        return Failure(explaining: error).kind.rawValue
    }
}
