import QuloudServices

package struct ObjectExtension: NodeExtension {
    package static let operations: [any Operation.Type] = [PutObjectRequest.self, ObjectsRequest.self]

    package init() {}
}
