import QuloudCore
import QuloudServices

/// The daemon tells every command that some work is waiting for the broker, although not every command waits.
enum OutageNotes {
    /// What the command is to be told instead.
    static func adapt<Wanted: Operation>(
        _ event: OperationEvent, to operation: Wanted.Type, isLinked: () -> Bool
    ) -> OperationEvent {
        guard case .note(var note) = event, note.event == .brokerStuck || note.event == .brokerWorking
        else { return event }
        let usesLinks = Wanted.fabricNeed == .ifIncomplete || Wanted.name == AuditRequest.name
        let ending = "; waiting"
        guard usesLinks, note.text == "the broker is unreachable" + ending, isLinked() else { return event }
        note.text = String(note.text.dropLast(ending.count)) + "; only directly linked holders can be asked"
        return .note(note)
    }
}
