import QuloudServices

// Every list of chunks, files or snapshots that has no limit of its own. Other lists stay in the report's one line.

extension Array: LongReport where Element: Codable {
    var lists: [ReportList<Self>] { [ReportList(\.self)] }
}

extension AuditReport: LongReport {
    var lists: [ReportList<Self>] { [ReportList(\.lost)] }
}

extension CardReport: LongReport {
    var lists: [ReportList<Self>] { holders.indices.map { ReportList(\.holders[$0].lost) } }
}

extension HealReport: LongReport {
    var lists: [ReportList<Self>] { [ReportList(\.unrecoverable), ReportList(\.lostPaths)] }
}

extension IfLostReport: LongReport {
    var lists: [ReportList<Self>] { backups.indices.map { ReportList(\.backups[$0].paths) } }
}

extension ForgetReport: LongReport {
    var lists: [ReportList<Self>] { [ReportList(\.forgotten)] }
}

extension ForgetByRuleReport: LongReport {
    var lists: [ReportList<Self>] { sets.indices.map { ReportList(\.sets[$0].snapshots) } }
}

extension StatisticsReport: LongReport {
    var lists: [ReportList<Self>] { [ReportList(\.snapshots)] }
}

extension RewriteReport: LongReport {
    var lists: [ReportList<Self>] { [ReportList(\.paths), ReportList(\.snapshots), ReportList(\.kept)] }
}
