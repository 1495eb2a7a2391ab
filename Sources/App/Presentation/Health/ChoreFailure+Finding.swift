import QuloudCore
import QuloudServices

extension ChoreFailure {
    /// - Parameter place: such as "store cloud".
    func finding(_ name: Finding.Name, of subject: String, in place: String, _ time: TimeText) -> Finding {
        let times = count > 1 ? " \(count) times since \(time.date(since))" : ""
        return Finding(
            isLasting ? .attention : .note, name, of: subject,
            "\(chore.title) has failed\(times) in \(place): \(SafeText.line(problem))",
            hint: "the node tries again within \(HumanText.duration(pause)), and when it is restarted")
    }
}
