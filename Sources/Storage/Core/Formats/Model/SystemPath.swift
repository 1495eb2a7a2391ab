/// An absolute path of the owner's own system, as raw bytes without a trailing slash (`/` itself is empty).
package typealias SystemPath = [UInt8]
