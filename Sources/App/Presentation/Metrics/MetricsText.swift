/// Samples of metrics, in the text format of Prometheus.
struct MetricsText {
    private var samples: [Metric: [(labels: [String], value: String)]] = [:]
    private let time: TimeText

    init(_ time: TimeText) { self.time = time }

    /// - Parameter labels: the values, in the order of `Metric.labels`.
    mutating func add(_ metric: Metric, _ value: Double?, _ labels: String...) {
        guard let value, value.isFinite else { return }
        // Whole numbers without a fraction, and never with an exponent that some readers take for text.
        let text = abs(value) < 1e15 && value == value.rounded() ? String(Int64(value)) : String(value)
        // Twice the same labels would make a scraper refuse the whole answer.
        guard samples[metric]?.contains(where: { $0.labels == labels }) != true else { return }
        samples[metric, default: []].append((labels, text))
    }

    mutating func add(_ metric: Metric, _ value: some BinaryInteger, _ labels: String...) {
        guard samples[metric]?.contains(where: { $0.labels == labels }) != true else { return }
        samples[metric, default: []].append((labels, String(value)))
    }

    mutating func add(_ metric: Metric, _ isTrue: Bool, _ labels: String...) {
        samples[metric, default: []].append((labels, isTrue ? "1" : "0"))
    }

    /// When something has happened, from milliseconds. A time in the future becomes 0, because an alert on its age
    /// would stay silent for that time, and for a missing sample too.
    mutating func add(_ metric: Metric, at past: Int64?, _ labels: String...) {
        let known = past.map { time.isPast($0) ? $0 : 0 }
        add(metric, milliseconds: known, labels: labels)
    }

    /// When something is due, from milliseconds.
    mutating func add(_ metric: Metric, deadline: Int64?, _ labels: String...) {
        add(metric, milliseconds: deadline, labels: labels)
    }

    private mutating func add(_ metric: Metric, milliseconds time: Int64?, labels: [String]) {
        guard let time, samples[metric]?.contains(where: { $0.labels == labels }) != true else { return }
        samples[metric, default: []].append((labels, Self.seconds(time)))
    }

    var text: String {
        var text = ""
        for metric in Metric.allCases {
            guard let own = samples[metric] else { continue }
            text += "# HELP \(metric.rawValue) \(metric.help)\n# TYPE \(metric.rawValue) \(metric.kind.rawValue)\n"
            for sample in own {
                let labels = zip(metric.labels, sample.labels).map { "\($0)=\"\(Self.escaped($1))\"" }
                text +=
                    metric.rawValue + (labels.isEmpty ? "" : "{\(labels.joined(separator: ","))}")
                    + " \(sample.value)\n"
            }
        }
        return text
    }

    private static func seconds(_ milliseconds: Int64) -> String {
        let (whole, rest) = (milliseconds / 1000, abs(milliseconds % 1000))
        return rest == 0 ? "\(whole)" : "\(whole)." + String(1000 + rest).dropFirst()
    }

    private static func escaped(_ text: String) -> String {
        var result = ""
        for scalar in text.unicodeScalars {
            switch scalar {
            case "\\": result += "\\\\"
            case "\"": result += "\\\""
            case "\n": result += "\\n"
            default: result.unicodeScalars.append(scalar)
            }
        }
        return result
    }
}
