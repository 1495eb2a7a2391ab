import FoundationEssentials
import QuloudServices

/// An operation on its way to a daemon: its name, then what it asks.
package struct OperationEnvelope: Encodable, DecodableWithConfiguration, Sendable {
    package let operation: any Operation

    package init(_ operation: any Operation) { self.operation = operation }

    /// - Parameter operations: those that may be asked.
    package init(_ line: [UInt8], among operations: [any Operation.Type]) throws {
        self = try JSONDecoder().decode(Self.self, from: Data(line), configuration: operations)
    }

    private enum CodingKeys: String, CodingKey { case name, request }

    package init(from decoder: any Decoder, configuration operations: [any Operation.Type]) throws {
        let container = try decoder.container(keyedBy: CodingKeys.self)
        let name = try container.decode(String.self, forKey: .name)
        guard let type = operations.first(where: { $0.name == name }) else {
            throw DecodingError.dataCorruptedError(
                forKey: .name, in: container, debugDescription: "no operation has this name")
        }
        operation = try container.decode(type, forKey: .request)
    }

    package func encode(to encoder: any Encoder) throws {
        var container = encoder.container(keyedBy: CodingKeys.self)
        try container.encode(type(of: operation).name, forKey: .name)
        try container.encode(operation, forKey: .request)
    }
}
