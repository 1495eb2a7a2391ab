import QuloudPresentation
import QuloudSystem

/// A terminal that is drawn over and over, and is afterwards as it was before.
struct Screen: Sendable {
    private let write: @Sendable (String) -> Void
    private let isColoured: Bool

    init(isColoured: Bool, write: @escaping @Sendable (String) -> Void) {
        (self.isColoured, self.write) = (isColoured, write)
    }

    /// On a page of its own, without the cursor.
    func begin() { write("\u{1B}[?1049h\u{1B}[?25l\u{1B}[2J") }

    func end() { write("\u{1B}[?25h\u{1B}[?1049l") }

    /// In one go, so that nothing flickers; without a line break at the end, which would scroll a full page.
    func draw(_ lines: [Dashboard.Line]) {
        write("\u{1B}[H" + lines.map { coloured($0) + "\u{1B}[K" }.joined(separator: "\r\n") + "\u{1B}[J")
    }

    private func coloured(_ line: Dashboard.Line) -> String {
        let code =
            switch line.tone {
            case .plain: ""
            case .title: "1"
            case .good: "1;32"
            case .attention: "1;33"
            case .loss: "1;31"
            case .faint: "2"
            }
        return code.isEmpty || !isColoured ? line.text : "\u{1B}[\(code)m\(line.text)\u{1B}[0m"
    }
}
