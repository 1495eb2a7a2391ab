/// The steps of format 4 that make a catalog small enough for terabytes. Chunks are numbered in the order in which they
/// were uploaded, so 64 consecutive numbers, a *block*, mostly lie in the same packs at the same holders.
extension Schema {
    // These indexes have only the beginnings of ids, so that they fit in a small machine's page cache. `ChunkNumbers`
    // keeps ids unique. The indexes come before the rows, since sorting would need memory.
    // `kept` counts the copies in own stores. A node's `store` is its `StoreRole`, or 0 for a peer, and `wholes` counts
    // what it has that is no piece, for stores only.
    static let shortChunkIndexes = """
        DROP TRIGGER replica_added;
        DROP TRIGGER replica_removed;
        DROP TRIGGER replica_changed;
        CREATE TABLE new_chunks (
            number INTEGER PRIMARY KEY,
            id BLOB NOT NULL CHECK (length(id) = 32),
            epoch INTEGER NOT NULL,
            fingerprint BLOB,
            content_key BLOB NOT NULL,
            plain_size INTEGER NOT NULL,
            sealed_size INTEGER NOT NULL,
            purpose INTEGER NOT NULL,
            level INTEGER,
            library INTEGER,
            quorum INTEGER NOT NULL,
            created_at INTEGER NOT NULL,
            live INTEGER NOT NULL DEFAULT 0,
            placed INTEGER NOT NULL DEFAULT 0,
            successor BLOB,
            needed INTEGER NOT NULL DEFAULT 0,
            whole INTEGER,
            piece INTEGER,
            kept INTEGER NOT NULL DEFAULT 0
        ) STRICT;
        DROP INDEX chunks_below_quorum;
        DROP INDEX chunks_by_whole;
        DROP INDEX chunks_unplaced;
        CREATE INDEX chunks_by_id ON new_chunks (substr(id, 1, 5));
        CREATE INDEX chunks_by_fingerprint ON new_chunks (substr(fingerprint, 1, 5)) WHERE fingerprint IS NOT NULL;
        CREATE INDEX chunks_below_quorum ON new_chunks (number) WHERE placed AND live < quorum AND whole IS NULL;
        CREATE INDEX chunks_by_whole ON new_chunks (whole, piece) WHERE whole IS NOT NULL;
        CREATE INDEX chunks_unplaced ON new_chunks (placed) WHERE NOT placed;
        INSERT INTO new_chunks SELECT *, 0 FROM chunks;
        ALTER TABLE nodes ADD COLUMN store INTEGER NOT NULL DEFAULT 0;
        ALTER TABLE nodes ADD COLUMN wholes INTEGER NOT NULL DEFAULT 0;

        CREATE TABLE new_sources (
            chunk INTEGER NOT NULL,
            position INTEGER NOT NULL,
            directory INTEGER REFERENCES directories,
            name BLOB NOT NULL,
            offset INTEGER NOT NULL,
            length INTEGER NOT NULL,
            PRIMARY KEY (chunk, position)
        ) STRICT, WITHOUT ROWID;
        INSERT INTO new_sources SELECT * FROM sources;
        DROP TABLE sources;

        """

    // A row stands for all replicas of a block at one node that are alike. Bit n of its mask is the chunk with the number
    // 64 * block + n, and `first` is the lowest bit that is set. `ReplicaEdit` writes the rows, and the counters that follow
    // them. Older replicas keep a row each until a renewal and an audit have made them alike.
    static let replicaMasks = """
        CREATE TABLE replica_rows (
            block INTEGER NOT NULL,
            node INTEGER NOT NULL REFERENCES nodes,
            first INTEGER NOT NULL,
            mask INTEGER NOT NULL,
            count INTEGER NOT NULL,
            state INTEGER NOT NULL,
            state_at INTEGER,
            detail INTEGER,
            since INTEGER NOT NULL,
            proven_at INTEGER NOT NULL,
            next_audit INTEGER NOT NULL,
            lease_until INTEGER NOT NULL,
            PRIMARY KEY (block, node, first)
        ) STRICT, WITHOUT ROWID;
        CREATE INDEX rows_by_audit ON replica_rows (node, next_audit) WHERE state <= 2;
        CREATE INDEX rows_by_lease ON replica_rows (node, lease_until) WHERE state <= 2;
        CREATE INDEX rows_by_node ON replica_rows (node) WHERE state <= 2;
        CREATE INDEX rows_by_proof ON replica_rows (node, proven_at, count) WHERE state <= 2;
        CREATE INDEX rows_lost_by_silence ON replica_rows (node) WHERE state = 3 AND detail = 3;
        INSERT INTO replica_rows SELECT chunk >> 6, node, chunk & 63, 1 << (chunk & 63), 1, state, state_at, detail, since,
            proven_at, next_audit, lease_until FROM replicas;
        DROP TABLE replicas;
        DROP TABLE stock_runs;
        DROP TABLE chunks;
        ALTER TABLE new_chunks RENAME TO chunks;
        ALTER TABLE new_sources RENAME TO sources;

        """

    // As before: they went with their table.
    static let chunkCounters = """
        CREATE TRIGGER chunk_added AFTER INSERT ON chunks WHEN new.whole IS NULL BEGIN
            UPDATE totals SET chunks = chunks + 1, sealed_bytes = sealed_bytes + new.sealed_size,
                in_pieces = in_pieces + (new.needed > 0);
        END;
        CREATE TRIGGER chunk_removed AFTER DELETE ON chunks WHEN old.whole IS NULL BEGIN
            UPDATE totals SET chunks = chunks - 1, sealed_bytes = sealed_bytes - old.sealed_size,
                in_pieces = in_pieces - (old.needed > 0),
                below_quorum = below_quorum - (old.placed AND old.live < old.quorum),
                without_replica = without_replica - (old.placed AND old.live < max(old.needed, 1) AND old.kept = 0),
                pending = pending - old.placed * max(old.quorum - old.live, 0);
        END;
        CREATE TRIGGER piece_changed AFTER UPDATE OF live ON chunks
            WHEN new.whole IS NOT NULL AND (old.live > 0) <> (new.live > 0) BEGIN
            UPDATE chunks SET live = live + (new.live > 0) - (old.live > 0),
                placed = placed OR live + (new.live > 0) - (old.live > 0) >= needed
                WHERE number = new.whole;
        END;
        CREATE TRIGGER chunk_changed AFTER UPDATE OF live, kept, placed, quorum ON chunks WHEN new.whole IS NULL BEGIN
            UPDATE totals SET
                below_quorum = below_quorum
                    - (old.placed AND old.live < old.quorum) + (new.placed AND new.live < new.quorum),
                without_replica = without_replica
                    - (old.placed AND old.live < max(old.needed, 1) AND old.kept = 0)
                    + (new.placed AND new.live < max(new.needed, 1) AND new.kept = 0),
                pending = pending
                    - old.placed * max(old.quorum - old.live, 0) + new.placed * max(new.quorum - new.live, 0);
        END;
        CREATE TRIGGER chunk_completed AFTER UPDATE OF live, quorum ON chunks
            WHEN (old.live < old.quorum) <> (new.live < new.quorum) BEGIN
            UPDATE nodes SET lost = lost + (new.live < new.quorum) - (old.live < old.quorum)
                WHERE key IN (SELECT node FROM replica_rows
                    WHERE block = new.number >> 6 AND state = 3 AND mask >> (new.number & 63) & 1);
        END;

        """

    // A stretch is 4,096 chunk numbers. Its version rises whenever the layout of one of its chunks changes.
    static let layouts = """
        CREATE TABLE stretches (number INTEGER PRIMARY KEY, version INTEGER NOT NULL) STRICT;
        CREATE TABLE tallies (id BLOB NOT NULL UNIQUE CHECK (length(id) = 32), tally BLOB NOT NULL) STRICT;
        CREATE TRIGGER stretch_requested AFTER UPDATE OF quorum ON chunks WHEN old.quorum <> new.quorum BEGIN
            INSERT INTO stretches VALUES (new.number >> 12, 1) ON CONFLICT (number) DO UPDATE SET version = version + 1;
        END;
        CREATE TRIGGER stretch_shrunk AFTER DELETE ON chunks BEGIN
            INSERT INTO stretches VALUES (old.number >> 12, 1) ON CONFLICT (number) DO UPDATE SET version = version + 1;
        END;
        """
}
