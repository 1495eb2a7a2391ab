import QuloudCore
import QuloudCrypto
import QuloudMembership
import QuloudServices
import QuloudSharing

/// `quloud job list` and part of `quloud releases`: the jobs for which trustees released this owner's keys.
package struct JobsRequest: Operation {
    package static let name = "jobs"
    package static let fabricNeed = FabricNeed.ifIncomplete

    /// Asks the trustees for their newest records first.
    package var collects: Bool

    package init(collects: Bool) { self.collects = collects }

    package struct Report: Codable, Sendable, Equatable {
        /// The oldest first.
        package var jobs: [JobReport]
        package var releases: [JobReleaseReport]
        /// Trustees that did not answer.
        package var silent: [String]
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> Report {
        let log = JobLog(owner: try node.owner())
        let silent = collects ? try await log.collect(asksFormer: true) : []
        var report = Report(
            jobs: [], releases: [], silent: silent.sorted().map { node.friends.name(of: $0) ?? $0.description })
        var places: [Bytes32: Int] = [:]
        for entry in try await log.entries(in: node) {
            let (release, order, grant) = (entry.release, entry.release.order.value, entry.release.grant.value)
            report.releases.append(
                JobReleaseReport(
                    vault: order.vault, person: entry.requester, trustee: grant.trustee.description,
                    trusteeName: node.friends.name(of: grant.trustee), at: grant.at.milliseconds, job: order.id.hex,
                    worker: release.worker.name, evidence: grant.evidence.hex))
            let place = places[grant.order] ?? report.jobs.count
            if places.updateValue(place, forKey: grant.order) == nil {
                report.jobs.append(
                    JobReport(
                        job: order.id.hex, vault: order.vault, requester: entry.requester, worker: release.worker.name,
                        at: grant.at.milliseconds))
            }
            report.jobs[place].grants += 1
            guard let end = release.end else { continue }
            (report.jobs[place].state, report.jobs[place].files) = (release.state, entry.files)
            if case .failed(let error) = end { report.jobs[place].error = error.name }
        }
        return report
    }
}

package struct JobReport: Codable, Sendable, Equatable {
    package var job: String
    package var vault: String
    package var requester: String
    package var worker: String
    /// When the first trustee released its part of the key.
    package var at: Int64
    package var grants = 0
    /// "done" or "failed"; "released" as long as the worker has reported neither.
    package var state = "released"
    package var error: JobError.Name?
    /// The files that the model's passages came from.
    package var files: [String] = []
}

/// One trustee's part of a key, given to a worker for a person's job.
package struct JobReleaseReport: Codable, Sendable, Equatable {
    package var vault: String
    package var person: String
    package var trustee: String
    package var trusteeName: String?
    package var at: Int64
    package var job: String
    package var worker: String
    /// The SHA-256 of the worker's evidence.
    package var evidence: String
}
