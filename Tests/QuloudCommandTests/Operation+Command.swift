import QuloudServices

@testable import quloud

extension Operation {
    /// Equal to any command that only performs this operation.
    var asCommand: any Command { OperationCommand(self, result: { _ in "" }) }
}
