import Glibc
import QuloudSystem

/// The first word of a packet to a keeper. Each stands for the `ServerPlace` method of that name.
enum KeeperRequest: String {
    case open, put, start, hasStore, removeStore, close
}

/// A keeper's packets. A server that was broken into may be the one who sends them.
enum KeeperReply {
    static func words(of value: String) -> [String] { ["ok", value] }

    static func words(of error: BrokerError) -> [String] { [error.kind.rawValue, error.detail] }

    static func value(of words: [String]) throws(BrokerError) -> String {
        guard words.count == 2 else { throw BrokerError(.noKeeper, "the broker's service sent a malformed reply") }
        guard words[0] == "ok" else { throw BrokerError(BrokerError.Kind(rawValue: words[0]) ?? .noKeeper, words[1]) }
        return words[1]
    }

    static func words(of exit: ChildProcess.Exit) -> [String] {
        switch exit {
        case .code(let code): ["code", String(code)]
        case .signal(let number): ["signal", String(number)]
        }
    }

    /// A keeper that ends without a word takes its server with it.
    static func exit(in words: [String]) -> ChildProcess.Exit {
        guard words.count == 2, let number = Int32(words[1]) else { return .signal(SIGKILL) }
        return words[0] == "code" ? .code(number) : .signal(number)
    }
}
