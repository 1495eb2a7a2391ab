import CSQLite
import Glibc
internal import QuloudCore

extension DatabaseDuplicate {
    /// To a database of others, for one piece of work.
    final class Connection {
        let handle: OpaquePointer
        /// Processor time of the thread at which work is broken off.
        private let workEnd = UnsafeMutablePointer<Double>.allocate(capacity: 1)

        /// - Parameter patience: how long SQLite waits for whoever keeps it out.
        init(_ path: [UInt8], _ flags: Int32, patience: Duration = .seconds(1)) throws(DatabaseCopyError) {
            var pointer: OpaquePointer?
            let name = path.map(CChar.init(bitPattern:)) + [0]
            let code = sqlite3_open_v2(name, &pointer, flags | SQLITE_OPEN_NOMUTEX | SQLITE_OPEN_EXRESCODE, nil)
            guard let pointer else { throw DatabaseCopyError(.failed, "out of memory") }
            handle = pointer
            guard code == SQLITE_OK else { throw error(code) }
            sqlite3_busy_timeout(pointer, Int32(clamping: patience.components.seconds * 1000))
            // The file may be made to harm whoever opens it.
            _ = quloud_sqlite_switch(pointer, SQLITE_DBCONFIG_DEFENSIVE, 1)
            _ = quloud_sqlite_switch(pointer, SQLITE_DBCONFIG_TRUSTED_SCHEMA, 0)
            // Skips definitions that this SQLite cannot parse or does not trust, instead of calling the file malformed.
            // The defensive mode still prevents writes to the schema.
            _ = quloud_sqlite_switch(pointer, SQLITE_DBCONFIG_WRITABLE_SCHEMA, 1)
        }

        deinit {
            sqlite3_close_v2(handle)
            workEnd.deallocate()
        }

        func run(_ sql: String) throws(DatabaseCopyError) {
            let code = withExtendedLifetime(self) { sqlite3_exec(handle, sql, nil, nil, nil) }
            guard code == SQLITE_OK else { throw error(code) }
        }

        /// Bytes of its file, by the descriptor that SQLite has: to close another one would end its locks. Fewer at the end.
        func read(at offset: Int64, count: Int) throws(DatabaseCopyError) -> [UInt8] {
            defer { withExtendedLifetime(self) {} }
            var file: UnsafeMutablePointer<sqlite3_file>?
            sqlite3_file_control(handle, "main", SQLITE_FCNTL_FILE_POINTER, &file)
            guard let file, let methods = file.pointee.pMethods?.pointee, let size = methods.xFileSize,
                let read = methods.xRead
            else { throw DatabaseCopyError(.failed, "SQLite could not open the file") }
            var end: Int64 = 0
            var code = size(file, &end)
            let wanted = Int(clamping: min(Int64(count), end - offset))
            guard code == SQLITE_OK, wanted > 0 else {
                if code == SQLITE_OK { return [] }
                throw error(code)
            }
            let bytes = [UInt8](unsafeUninitializedCapacity: wanted) { buffer, filled in
                code = read(file, buffer.baseAddress, Int32(wanted), offset)
                filled = wanted
            }
            guard code == SQLITE_OK else { throw error(code) }
            return bytes
        }

        /// From now on what takes more seconds of processor time is broken off.
        func limitWork(to seconds: Double) {
            workEnd.initialize(to: Self.workTime() + seconds)
            sqlite3_progress_handler(
                handle, 1000, { $0.map { Connection.workTime() > $0.load(as: Double.self) } ?? false ? 1 : 0 }, workEnd)
        }

        func liftWorkLimit() { sqlite3_progress_handler(handle, 0, nil, nil) }

        private static func workTime() -> Double {
            var time = timespec()
            clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
            return Double(time.tv_sec) + Double(time.tv_nsec) / 1e9
        }

        /// The first column of the first row; `nil` when the statement cannot be run here, or takes too long.
        func first(_ sql: String) throws(DatabaseCopyError) -> String? { try rows(sql, limit: 1)?.first?.first }

        /// Up to `limit` rows as text; `nil` when the statement cannot be run here, or takes too long.
        func rows(_ sql: String, limit: Int = .max) throws(DatabaseCopyError) -> [[String]]? {
            defer { withExtendedLifetime(self) {} }
            var statement: OpaquePointer?
            var code = sqlite3_prepare_v2(handle, sql, -1, &statement, nil)
            defer { sqlite3_finalize(statement) }
            var rows: [[String]] = []
            if code == SQLITE_OK { code = sqlite3_step(statement) }
            while code == SQLITE_ROW {
                rows.append(
                    (0..<sqlite3_column_count(statement)).map { column in
                        sqlite3_column_text(statement, column).map { String(cString: $0) } ?? ""
                    })
                code = rows.count < limit ? sqlite3_step(statement) : SQLITE_DONE
            }
            if code == SQLITE_DONE { return rows }
            let harmless = [SQLITE_ERROR, SQLITE_NOMEM, SQLITE_TOOBIG, SQLITE_INTERRUPT]
            guard !harmless.contains(code & 0xFF) else { return nil }
            throw error(code)
        }

        func error(_ code: Int32, _ systemError: Int32? = nil) -> DatabaseCopyError {
            let kind: DatabaseCopyError.Kind =
                switch DatabaseError.Kind(code: code, systemError: systemError ?? sqlite3_system_errno(handle)) {
                case .damaged: .damaged
                case .locked: .busy
                case .full: .full
                case .foreign, .newerFormat, .failed: .failed
                }
            return DatabaseCopyError(kind, "\(String(cString: sqlite3_errstr(code))) [sqlite \(code)]")
        }
    }
}
