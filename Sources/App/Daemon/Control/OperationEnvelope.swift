import QuloudCore
import QuloudPresentation
import QuloudServices

/// An operation on its way to a daemon: its name, then what it asks.
package struct OperationEnvelope: Codable, Sendable {
    package let operation: any Operation

    package init(_ operation: any Operation) { self.operation = operation }

    private enum CodingKeys: String, CodingKey { case name, request }

    package init(from decoder: any Decoder) throws {
        let container = try decoder.container(keyedBy: CodingKeys.self)
        let name = try container.decode(String.self, forKey: .name)
        guard let type = Operations.named(name) else {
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

/// All that can be asked of a node.
package enum Operations {
    package static let all: [any Operation.Type] =
        StorageOperations.all + [OverviewRequest.self] + NodeExtensions().list.operations

    static func named(_ name: String) -> (any Operation.Type)? { all.first { $0.name == name } }
}
