import QuloudSystem

extension Configuration.Log {
    /// A logger to standard error as configured. The journal of systemd adds the time, and is told how much a line matters.
    package func logger(environment: [String: String], isTerminal: Bool = StandardStream.error.isTerminal) -> Logger {
        let isJournal = StandardStream.error.isJournal(environment)
        return Logger(
            level: level, style: style(isJournal: isJournal, isTerminal: isTerminal), showsPriority: isJournal)
    }

    func style(isJournal: Bool, isTerminal: Bool) -> Logger.Style {
        switch format {
        case .text: .text(time: !isJournal)
        case .json: .json
        case .auto: isJournal || isTerminal ? .text(time: !isJournal) : .json
        }
    }
}
