import QuloudServices

/// Decides whether a file's last row is the total of the others. Its value decides, and its label only settles doubts.
package enum TotalRule {
    package enum Meaning: String, Sendable { case total, data }

    /// With so many rows, a last one that equals their sum is no coincidence.
    private static let convincingRows = 10
    private static let labels = Set(
        [
            "total", "totals", "grand total", "sum", "summe", "gesamt", "gesamtsumme", "gesamtbetrag", "endsumme",
            "endbetrag", "jahressumme", "monatssumme", "zwischensumme", "subtotal",
            "totaal", "totale", "totalt",
            "summa", "suma", "razem", "celkem", "итого", "合計", "合计", "합계",
        ].map(\.folded))

    /// nil if it could be either.
    /// - Parameter label: its category, folded; nil if other rows have that category too.
    static func meaning(ofLast amount: Int, labelled label: String?, after others: [Int]) -> Meaning? {
        guard let label, !others.isEmpty else { return .data }
        let isCalledTotal = labels.contains(label.filter { $0 != ":" })
        guard amount == others.reduce(0, +) else { return isCalledTotal ? nil : .data }
        let rows = others.count { $0 != 0 }
        // As in "Total 2026". Payees have such words too, so they count only with the right sum.
        let hasWord = label.split { !$0.isLetter }.contains { labels.contains(String($0)) }
        if isCalledTotal || rows >= 2 && hasWord
            || amount != 0 && rows >= (label.isEmpty ? 2 : convincingRows)
        {
            return .total
        }
        return amount == 0 || rows < 2 ? .data : nil
    }
}
