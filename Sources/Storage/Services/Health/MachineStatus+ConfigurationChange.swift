extension MachineStatus {
    package struct ConfigurationChange: Codable, Sendable, Equatable {
        /// Why the file cannot be loaded; nil if it can.
        package var problem: String?

        package init(problem: String?) { self.problem = problem }
    }
}
