import QuloudCore
import QuloudSystem

/// What udev has found out about a block device. Its values come from the device, so they are made safe to show.
struct UdevRecord {
    /// Empty without udev, as in a container.
    let text: String

    init(_ text: String) { self.text = text }

    /// - Parameter number: such as "8:17".
    init(ofDevice number: String) {
        let bytes = try? AtomicFile.read(Array("/run/udev/data/b\(number)".utf8), sizeMax: 1 << 16)
        text = String(decoding: bytes ?? [], as: UTF8.self)
    }

    var volume: DiskVolume { DiskVolume(label: decoded("ID_FS_LABEL_ENC"), uuid: self["ID_FS_UUID"]) }

    subscript(key: String) -> String { String(value(key)).plain(sizeMax: 255) }

    /// The plain keys have underscores for spaces, and the encoded ones have `\x20`.
    func decoded(_ key: String) -> String {
        let parts = value(key).split(separator: "\\x", omittingEmptySubsequences: false)
        let escaped = parts.dropFirst().flatMap { [UInt8($0.prefix(2), radix: 16) ?? 0] + $0.dropFirst(2).utf8 }
        return String(decoding: Array((parts.first ?? "").utf8) + escaped, as: UTF8.self).plain(sizeMax: 255)
    }

    private func value(_ key: String) -> Substring {
        text.split(separator: "\n").first { $0.hasPrefix("E:\(key)=") }?.dropFirst(key.count + 3) ?? ""
    }
}
