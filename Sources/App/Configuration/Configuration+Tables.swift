extension Configuration {
    package struct Tables: Sendable, Equatable {
        package var evaluateFor: [String] = []
    }

    package struct BFVSettings: Sendable, Equatable {
        package var folder = ""
        package var timeout = Duration.seconds(120)
    }

}

extension ConfigurationKey {
    static let tableKeys: [ConfigurationKey] = [
        .list(
            "tables", "evaluate_for", \.tables.evaluateFor,
            "The members, by name or node id, whose encrypted tables this node computes on. It needs `quloud bfv setup`.",
            check: { $0.isEmpty ? "is empty; use a name from `quloud friends`" : nil }),
        .path(
            "bfv", "folder", \.bfv.folder,
            """
            The virtual environment of the BFV engine. By default it is /var/lib/quloud-bfv if root has run \
            `quloud bfv setup`, and otherwise bfv in the data directory.
            """),
        .duration(
            "bfv", "timeout", \.bfv.timeout, in: .seconds(1)...(.seconds(3600)),
            "How long the BFV engine may take for one request, such as one block of a table: 1s to 1h."),
    ]
}
