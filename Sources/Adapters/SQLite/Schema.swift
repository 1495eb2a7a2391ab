/// What a database of this program looks like: whose it is, and how it came to its present form.
package struct Schema: Sendable {
    /// SQL that leads from the format before to this one, which becomes the file's `user_version`. A released step
    /// never changes.
    package struct Step: Sendable {
        package let format: Int
        package let sql: String

        package init(format: Int, _ sql: String) { (self.format, self.sql) = (format, sql) }
    }

    /// What it is called in messages to people.
    package let name: String
    /// Written into the file's header, so that no other database is taken for this one.
    package let applicationID: Int32
    /// In order. A number that is skipped was used by the first release, for other tables.
    package let steps: [Step]

    package var format: Int { steps.last?.format ?? 0 }

    package init(name: String, applicationID: Int32, steps: [Step]) {
        (self.name, self.applicationID, self.steps) = (name, applicationID, steps)
    }

    /// With formats that are numbered from 1.
    package init(name: String, applicationID: Int32, migrations: [String]) {
        let steps = migrations.enumerated().map { Step(format: $0.offset + 1, $0.element) }
        self.init(name: name, applicationID: applicationID, steps: steps)
    }
}
