import QuloudSQLite

extension Schema {
    /// The spool of event logs.
    package static let logSpool = Schema(name: "event log spool", applicationID: 0x514C_4C53, migrations: [tables])

    // `kept` is how many bytes of a batch are here. An event leaves `events` when it comes into a batch.
    private static let tables = """
        CREATE TABLE logs (
            key INTEGER PRIMARY KEY,
            name TEXT NOT NULL UNIQUE,
            last INTEGER NOT NULL DEFAULT 0,
            batched INTEGER NOT NULL DEFAULT 0,
            batches INTEGER NOT NULL DEFAULT 0,
            trimmed_before INTEGER NOT NULL DEFAULT 0,
            waiting_bytes INTEGER NOT NULL DEFAULT 0,
            learnt INTEGER NOT NULL DEFAULT 0
        ) STRICT;
        CREATE TABLE events (
            log INTEGER NOT NULL REFERENCES logs,
            number INTEGER NOT NULL,
            received_at INTEGER NOT NULL,
            happened_at INTEGER NOT NULL,
            text BLOB NOT NULL,
            leaf BLOB NOT NULL CHECK (length(leaf) = 32),
            PRIMARY KEY (log, number)
        ) STRICT, WITHOUT ROWID;
        -- Appends of the last day, so that one that is repeated is known.
        CREATE TABLE appends (
            key INTEGER PRIMARY KEY,
            first INTEGER NOT NULL,
            last INTEGER NOT NULL,
            at INTEGER NOT NULL
        ) STRICT;
        CREATE INDEX appends_by_time ON appends (at);

        CREATE TABLE batches (
            key INTEGER PRIMARY KEY,
            log INTEGER NOT NULL REFERENCES logs,
            number INTEGER NOT NULL,
            first INTEGER NOT NULL,
            last INTEGER NOT NULL,
            earliest INTEGER NOT NULL,
            latest INTEGER NOT NULL,
            root BLOB NOT NULL CHECK (length(root) = 32),
            closed_at INTEGER NOT NULL,
            -- References, one behind the other.
            chunks BLOB NOT NULL,
            is_recorded INTEGER NOT NULL,
            kept INTEGER NOT NULL,
            seen BLOB NOT NULL,
            UNIQUE (log, number)
        ) STRICT;
        CREATE INDEX batches_by_event ON batches (log, last, latest, earliest);
        CREATE INDEX batches_unrecorded ON batches (log, number) WHERE NOT is_recorded;
        CREATE INDEX batches_kept ON batches (closed_at, kept) WHERE kept > 0 AND is_recorded;
        CREATE TABLE contents (batch INTEGER PRIMARY KEY REFERENCES batches ON DELETE CASCADE, bytes BLOB NOT NULL) STRICT;
        """
}
