/// The step of format 5 that gives the pieces of a chunk one row. Every chunk and piece keeps its number.
extension Schema {
    // `chunk_ids` finds the numbers of chunks and pieces by the beginnings of their ids; `ChunkNumbers` writes it.
    // A row of `pieces` has 32 bytes of `ids` for each piece. The first has the row's `number`, and is the `piece`th of the
    // chunk with the number `whole`; the others count on from there. Their keys follow from that chunk's. A piece that
    // was cut otherwise than its chunk's row says has a row of its own, with its `content_key`.
    // Nothing is sorted, and nothing is dropped before the end: SQLite would keep every reused page in memory to undo it.
    static let pieceRows = """
        CREATE TABLE chunk_ids (
            prefix BLOB NOT NULL,
            number INTEGER NOT NULL,
            PRIMARY KEY (prefix, number)
        ) STRICT, WITHOUT ROWID;
        INSERT INTO chunk_ids SELECT substr(id, 1, 5), number FROM chunks INDEXED BY chunks_by_id ORDER BY substr(id, 1, 5);

        CREATE TABLE pieces (
            number INTEGER PRIMARY KEY,
            whole INTEGER NOT NULL,
            piece INTEGER NOT NULL,
            ids BLOB NOT NULL CHECK (length(ids) > 0 AND length(ids) % 32 = 0),
            content_key BLOB,
            plain_size INTEGER NOT NULL,
            sealed_size INTEGER NOT NULL,
            purpose INTEGER NOT NULL,
            created_at INTEGER NOT NULL
        ) STRICT;
        CREATE INDEX pieces_by_whole ON pieces (whole);
        INSERT INTO pieces
            SELECT min(p.number), w.number, 0, CAST(group_concat(p.id, '') AS BLOB), NULL, min(p.plain_size),
                min(p.sealed_size), min(p.purpose), max(p.created_at)
            FROM chunks p INDEXED BY chunks_by_whole CROSS JOIN chunks w ON w.number = p.whole
            WHERE p.whole IS NOT NULL AND w.needed > 0 GROUP BY p.whole
            HAVING count(*) = w.quorum AND max(p.piece) = w.quorum - 1 AND min(p.number - p.piece) = max(p.number - p.piece)
                AND min(p.plain_size = (w.sealed_size + w.needed - 1) / w.needed) AND min(p.sealed_size) = max(p.sealed_size);
        INSERT INTO pieces SELECT number, whole, piece, id, content_key, plain_size, sealed_size, purpose, created_at
            FROM chunks p WHERE whole IS NOT NULL AND NOT EXISTS (SELECT 1 FROM pieces WHERE whole = p.whole);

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
            kept INTEGER NOT NULL DEFAULT 0,
            reach INTEGER NOT NULL DEFAULT 0
        ) STRICT;
        CREATE INDEX chunks_with_fingerprint ON new_chunks (substr(fingerprint, 1, 5)) WHERE fingerprint IS NOT NULL;
        CREATE INDEX chunks_under_quorum ON new_chunks (number) WHERE placed AND \(isBelowQuorum());
        CREATE INDEX chunks_not_placed ON new_chunks (placed) WHERE NOT placed;
        INSERT INTO new_chunks SELECT number, id, epoch, fingerprint, content_key, plain_size, sealed_size, purpose, level,
            library, quorum, created_at, live, placed, successor, needed, kept, 0 FROM chunks WHERE whole IS NULL;
        DROP TABLE chunks;
        ALTER TABLE new_chunks RENAME TO chunks;

        CREATE VIEW contradictions (finding) AS
            WITH RECURSIVE places (place) AS (SELECT 0 UNION ALL SELECT place + 1 FROM places WHERE place < 19)
            SELECT 'chunk ' || number || ' is missing from chunk_ids' FROM chunks c
                WHERE NOT EXISTS (SELECT 1 FROM chunk_ids WHERE prefix = substr(c.id, 1, 5) AND number = c.number)
            UNION ALL SELECT 'piece ' || (number + place) || ' is missing from chunk_ids'
                FROM pieces p CROSS JOIN places ON place * 32 < length(ids)
                WHERE NOT EXISTS (SELECT 1 FROM chunk_ids
                    WHERE prefix = substr(p.ids, place * 32 + 1, 5) AND number = p.number + place);

        """

    // They went with their table. `ReplicaEdit` counts for pieces.
    static let wholeChunkCounters = """
        CREATE TRIGGER chunk_added AFTER INSERT ON chunks BEGIN
            UPDATE totals SET chunks = chunks + 1, sealed_bytes = sealed_bytes + new.sealed_size,
                in_pieces = in_pieces + (new.needed > 0),
                least_quorum = iif(new.needed = 0, min(least_quorum, new.quorum), least_quorum);
        END;
        CREATE TRIGGER chunk_removed AFTER DELETE ON chunks BEGIN
            UPDATE totals SET chunks = chunks - 1, sealed_bytes = sealed_bytes - old.sealed_size,
                in_pieces = in_pieces - (old.needed > 0),
                below_quorum = below_quorum - (old.placed AND \(isBelowQuorum("old."))),
                without_replica = without_replica - (old.placed AND old.live < max(old.needed, 1) AND old.kept = 0),
                pending = pending - (old.placed AND old.reach >= 0) * max(old.quorum - old.live, 0);
            INSERT INTO stretches VALUES (old.number >> 12, 1) ON CONFLICT (number) DO UPDATE SET version = version + 1;
        END;
        CREATE TRIGGER chunk_changed AFTER UPDATE OF live, kept, placed, quorum, reach ON chunks BEGIN
            UPDATE totals SET
                below_quorum = below_quorum
                    - (old.placed AND \(isBelowQuorum("old."))) + (new.placed AND \(isBelowQuorum("new."))),
                without_replica = without_replica
                    - (old.placed AND old.live < max(old.needed, 1) AND old.kept = 0)
                    + (new.placed AND new.live < max(new.needed, 1) AND new.kept = 0),
                pending = pending - (old.placed AND old.reach >= 0) * max(old.quorum - old.live, 0)
                    + (new.placed AND new.reach >= 0) * max(new.quorum - new.live, 0);
        END;
        CREATE TRIGGER chunk_completed AFTER UPDATE OF live, kept, quorum, reach ON chunks
            WHEN \(isBelowQuorum("old.")) <> \(isBelowQuorum("new.")) BEGIN
            UPDATE nodes SET lost = lost + \(isBelowQuorum("new.")) - \(isBelowQuorum("old."))
                WHERE key IN (SELECT node FROM replica_rows
                    WHERE block = new.number >> 6 AND state = 3 AND mask >> (new.number & 63) & 1);
        END;
        CREATE TRIGGER quorum_changed AFTER UPDATE OF quorum ON chunks WHEN old.quorum <> new.quorum BEGIN
            UPDATE totals SET least_quorum = new.quorum WHERE least_quorum > new.quorum;
            INSERT INTO stretches VALUES (new.number >> 12, 1) ON CONFLICT (number) DO UPDATE SET version = version + 1;
        END;

        """
}
