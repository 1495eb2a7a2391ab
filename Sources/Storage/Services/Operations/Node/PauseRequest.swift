import QuloudCore
import QuloudOwner
import QuloudRuntime
import QuloudSystem

/// `quloud pause` and `quloud resume`: whether the running node does anything by itself.
package struct PauseRequest: Operation {
    package static let name = "pause"
    package static let fabricNeed = FabricNeed.never

    /// For so long from now on; nil: goes on.
    package var seconds: Double?

    package init(for duration: Duration?) { seconds = duration?.inSeconds }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> PauseReport {
        guard node.isRunning else {
            throw Failure(
                .notFound, "the daemon is not running, so there is no background work to pause or resume",
                hint: "start it with `systemctl start quloud`, or in the foreground with `quloud node`")
        }
        let owner = try node.owner()
        if let seconds {
            let pause = Duration.seconds(min(max(seconds, 0), Background.longest.inSeconds))
            let end = owner.context.time.now.advanced(by: pause)
            do throws(Failure) { try owner.background.pause(until: end) } catch {
                emit(.note(NoteReport(isWarning: true, text: "a restart would end the pause: \(error.message)")))
            }
            owner.logger.tell(
                .nodePaused, "paused background work for \(DurationText.text(pause))",
                [.until: .integer(Int(end.milliseconds))])
        } else {
            do throws(Failure) { try owner.background.resume() } catch {
                emit(.note(NoteReport(isWarning: true, text: "a restart would bring the pause back: \(error.message)")))
            }
            owner.logger.tell(.nodeResumed, "resumed background work")
            for operation in node.operations?.all ?? [] where operation.isPaused && operation.origin != .page {
                let command = "quloud operations resume \(operation.id)"
                let text = "the \(operation.title) stays paused; run `\(command)` to continue it"
                emit(.note(NoteReport(isWarning: true, isNews: false, text: text)))
            }
        }
        return PauseReport(hold: owner.background.hold)
    }
}

package struct PauseReport: Codable, Sendable, Equatable {
    package var hold: BackgroundHold?
}
