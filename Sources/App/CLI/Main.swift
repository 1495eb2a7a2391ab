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
        // Not those of Swift, which mends what is not UTF-8.
        let words = ProcessArguments.all().dropFirst().map { RawText(bytes: $0) }
        switch CommandLineParser.parse(words) {
        case .success(let invocation):
            do {
                let session = Session(invocation.options)
                if invocation.command.worksAsNode { try session.becomeUserOfNode() }
                try await invocation.command.run(session)
                try ResultStream.requireWhole()
                exit(0)
            } catch {
                end(error, invocation.options)
            }
        case .failure(let error):
            // The command line could not be read, but how to answer mostly can.
            end(error, GlobalOptions(json: words.prefix { $0 != "--" }.contains("--json")))
        }
    }

    private static func end(_ error: any Error, _ options: GlobalOptions) -> Never {
        Output(options).failure(error)
        exit(Failure(explaining: error).kind.rawValue)
    }
}
