import QuloudRuntime
import QuloudServices

package struct ObjectExtension: NodeExtension {
    package static let component = ComponentName.objects
    package static let operations: [any Operation.Type] = [PutObjectRequest.self, ObjectsRequest.self]

    package init() {}
}
