import Glibc
import QuloudCore
import QuloudSystem

/// Accounts as the C library's name service knows them, which may ask a directory server.
package struct SystemAccounts: Accounts {
    private let pool = BlockingPool(label: "quloud.accounts", width: 1)
    /// A group's entry lists all of its members.
    private static let bufferSize = 1 << 20

    package init() {}

    package func names(of numbers: Set<UInt32>, _ kind: AccountKind) async -> [UInt32: String] {
        await pool.run {
            var buffer = [CChar](repeating: 0, count: Self.bufferSize)
            return numbers.reduce(into: [:]) { $0[$1] = Self.name(of: $1, kind, &buffer) }
        }
    }

    package func numbers(of names: Set<String>, _ kind: AccountKind) async -> [String: UInt32] {
        await pool.run {
            var buffer = [CChar](repeating: 0, count: Self.bufferSize)
            return names.reduce(into: [:]) { $0[$1] = Self.number(of: $1, kind, &buffer) }
        }
    }

    /// Owns the folders that the restore helper has not finished, or could not give to root.
    static let standIn: UInt32? = {
        var buffer = [CChar](repeating: 0, count: bufferSize)
        return number(of: RestoreFence.standInName, .user, &buffer)
    }()

    private static func name(of number: UInt32, _ kind: AccountKind, _ buffer: inout [CChar]) -> String? {
        buffer.withUnsafeMutableBufferPointer { buffer in
            guard let start = buffer.baseAddress else { return nil }
            switch kind {
            case .user:
                var (entry, found) = (passwd(), UnsafeMutablePointer<passwd>?.none)
                guard getpwuid_r(number, &entry, start, buffer.count, &found) == 0, found != nil else { return nil }
                return String(validatingCString: entry.pw_name)
            case .group:
                var (entry, found) = (group(), UnsafeMutablePointer<group>?.none)
                guard getgrgid_r(number, &entry, start, buffer.count, &found) == 0, found != nil else { return nil }
                return String(validatingCString: entry.gr_name)
            }
        }
    }

    private static func number(of name: String, _ kind: AccountKind, _ buffer: inout [CChar]) -> UInt32? {
        buffer.withUnsafeMutableBufferPointer { buffer in
            guard let start = buffer.baseAddress else { return nil }
            switch kind {
            case .user:
                var (entry, found) = (passwd(), UnsafeMutablePointer<passwd>?.none)
                return getpwnam_r(name, &entry, start, buffer.count, &found) == 0 && found != nil ? entry.pw_uid : nil
            case .group:
                var (entry, found) = (group(), UnsafeMutablePointer<group>?.none)
                return getgrnam_r(name, &entry, start, buffer.count, &found) == 0 && found != nil ? entry.gr_gid : nil
            }
        }
    }
}
