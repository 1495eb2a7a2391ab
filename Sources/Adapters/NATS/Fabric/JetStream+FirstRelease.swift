extension JetStream {
    /// Asked before any stream is made: one of today's would break the nodes that still use this broker.
    var isOfFirstRelease: Bool {
        get async {
            let subjects = try? await streamInfo(FabricSubjects.receiptStream).config.subjects
            return subjects?.contains { $0.hasPrefix("quloud.v1.") } ?? false
        }
    }
}
