import FoundationEssentials
import Glibc
import QuloudCore
import QuloudSystem

/// What the node asks of the restore helper. Paths are absolute.
/// docs/contributing/design/restore-helper.md has the protocol.
enum HelperRequest: Codable, Sendable {
    case fence
    case begin(title: String, overwrites: Bool, tops: [RawText])
    case expect(entries: [RestoreJournal.Expected])
    case makeDirectory(path: RawText, isReset: Bool)
    case finishDirectory(path: RawText, attributes: HelperAttributes?)
    case makeSymlink(path: RawText, target: RawText, attributes: HelperAttributes)
    /// A FIFO, or else a socket's name.
    case makeSpecial(path: RawText, isFIFO: Bool, attributes: HelperAttributes)
    /// Only root's own commands get one.
    case makeDevice(path: RawText, isBlock: Bool, major: UInt32, minor: UInt32, attributes: HelperAttributes)
    case makeHardLink(path: RawText, original: RawText)
    /// With the content as payload.
    case makeFile(path: RawText, attributes: HelperAttributes)
    case beginFile(path: RawText, size: Int64, continues: Bool)
    /// With the bytes as payload.
    case write(offset: Int64)
    case finishFile(size: Int64, attributes: HelperAttributes)
    case setAttributes(path: RawText, attributes: HelperAttributes)
    case setAsideLogs(path: RawText)
    case setAside(path: RawText)
    case sync
    case restores
    case undo(id: String)
    case makeFolder(path: RawText)
    case freeze(folders: [RawText])
    /// Does what the end of the connection would.
    case close
}

struct HelperReply: Codable, Sendable {
    var error: TreeError?
    var notes: [String]?
    /// The fence has refused something during this connection.
    var hasRefused: Bool?
    var fence: RestoreFence?
    var id: String?
    var origin: DirectoryOrigin?
    var isKept: Bool?
    var restores: [UndoableRestore]?
    var undone: UndoReport?
    var places: [RawText]?
}

struct HelperAttributes: Codable, Sendable {
    private struct Extended: Codable {
        let name: RawText
        let value: Data
    }

    private let mode: UInt16
    private let user: UInt32
    private let group: UInt32
    private let seconds: Int64
    private let nanoseconds: UInt32
    private let xattrs: [Extended]

    init(_ attributes: EntryAttributes) {
        (mode, user, group) = (attributes.mode, attributes.user, attributes.group)
        (seconds, nanoseconds) = (attributes.modifiedSeconds, attributes.modifiedNanoseconds)
        xattrs = attributes.xattrs.map { Extended(name: RawText(bytes: $0.name), value: Data($0.value)) }
    }

    var value: EntryAttributes {
        EntryAttributes(
            mode: mode & 0o7777, user: user, group: group, modifiedSeconds: seconds, modifiedNanoseconds: nanoseconds,
            xattrs: xattrs.map { ExtendedAttribute(name: $0.name.bytes, value: Array($0.value)) })
    }
}

/// A message on the socket or in a journal: the sizes of both parts, the JSON, and the payload.
enum HelperFrame {
    static let headerSize = 8
    private static let partMax = 32 << 20

    /// Without the payload, which follows.
    static func bytes(_ message: some Encodable, payloadSize: Int = 0) throws(Errno) -> [UInt8] {
        guard let json = try? JSONEncoder().encode(message), json.count <= partMax else {
            throw Errno(EMSGSIZE, "encode")
        }
        var writer = WireWriter()
        writer.put(json.count, as: UInt32.self)
        writer.put(payloadSize, as: UInt32.self)
        writer.put(raw: json)
        return writer.bytes
    }

    /// nil for a header that is cut off or asks for too much.
    static func sizes(in header: [UInt8]) -> (json: Int, payload: Int)? {
        var reader = WireReader(header)
        guard let json = try? reader.integer(UInt32.self), let payload = try? reader.integer(UInt32.self),
            json <= partMax, payload <= partMax
        else { return nil }
        return (Int(json), Int(payload))
    }

    static func decode<Message: Decodable>(_ json: [UInt8]) -> Message? {
        try? JSONDecoder().decode(Message.self, from: Data(json))
    }

    static func send(_ message: some Encodable, payload: ArraySlice<UInt8> = [], to socket: FileDescriptor)
        throws(Errno)
    {
        try socket.send(try bytes(message, payloadSize: payload.count)[...])
        try socket.send(payload)
    }

    /// The message is nil if it cannot be understood.
    static func receive<Message: Decodable>(from socket: FileDescriptor) throws(Errno) -> (Message?, payload: [UInt8]) {
        guard let sizes = sizes(in: try socket.receive(headerSize)) else { throw Errno(EPIPE, "read") }
        let (json, payload) = (try socket.receive(sizes.json), try socket.receive(sizes.payload))
        guard (json.count, payload.count) == sizes else { throw Errno(EPIPE, "read") }
        return (decode(json), payload)
    }
}

extension RawText {
    init(absolute path: TreePath) { self.init(bytes: SystemPath().appending(path).forSystem) }

    /// From the top of the file system. It has no `..`.
    func absolutePath() throws(TreeError) -> TreePath {
        guard bytes.first == UInt8(ascii: "/"), let path = TreePath(Array(bytes.dropFirst())) else {
            throw TreeError(.denied, "\(self) is not a plain absolute path")
        }
        return path
    }
}
