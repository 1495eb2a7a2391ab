// Named objects in a vault, for programs. Each version of an object is a snapshot of one file.
//
// `ObjectExtension` plugs it in. `PutObjectRequest` stores one, and `ObjectsRequest` finds the newest versions.
