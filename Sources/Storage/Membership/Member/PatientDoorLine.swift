import QuloudCore

/// Repeats a request that nobody received: a host that has just started hands out invitations a moment before it
/// listens for joining nodes. A request that timed out is not repeated, because it may have used up the invitation.
package struct PatientDoorLine: DoorLine {
    let line: any DoorLine
    let time: any TimeSource

    package init(line: any DoorLine, time: any TimeSource) {
        self.line = line
        self.time = time
    }
    private static let timeout: Duration = .seconds(10)

    package func ask(_ message: [UInt8]) async throws(FabricError) -> [UInt8] {
        let end = time.uptime + Self.timeout
        while true {
            do { return try await line.ask(message) } catch {
                guard error.kind == .nobody, time.uptime < end, !Task.isCancelled else { throw error }
                try? await time.sleep(for: .milliseconds(250))
            }
        }
    }
}
