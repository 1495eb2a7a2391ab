/// Names and what is to be said of them, in two columns.
package struct Facts {
    private var rows: [(name: String, text: String)] = []

    package init() {}

    package mutating func add(_ name: String, _ text: String) { rows.append((name, text)) }

    /// One line each; the names as wide as the widest.
    package var text: String {
        let width = rows.map(\.name.count).max() ?? 0
        return rows.map { name, text in
            name + String(repeating: " ", count: width - name.count + 2) + SafeText.line(text) + "\n"
        }.joined()
    }
}

/// Twelve digits of an id, which is what people compare.
package func shortID(_ id: String) -> String { String(id.prefix(12)) }

/// A friend by name, anybody else by id.
func nodeText(_ id: String, _ name: String?) -> String { name ?? shortID(id) }

extension Duration {
    /// From a report. What is no duration is zero.
    package init(reported seconds: Double) {
        self = seconds.isFinite && seconds > 0 && seconds < 1e12 ? .seconds(seconds) : .zero
    }
}
