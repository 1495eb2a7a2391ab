extension Schema {
    /// The owner's catalog. Nothing a call does takes longer for there being more chunks, but for the depth of the trees.
    package static let ownerCatalog = Schema(
        name: "catalog", applicationID: 0x514C_4443,
        steps: [
            Step(
                format: 1,
                chunks + replicas + releases + counters + leastQuorum + snapshots + files + records + custody
                    + witnesses),
            Step(format: 3, profiles),
            Step(format: 4, observations + shortChunkIndexes + replicaMasks + chunkCounters + leastQuorum + layouts),
            Step(format: 5, pieceRows + wholeChunkCounters + reaches + fileContents),
        ])

    private static let fileContents = """
        -- What follows `files.content` where that is exactly one part long. SQLite has no blobs above a gigabyte.
        -- Where `files.content` is a single byte, the row with `start` 0 has the content.
        CREATE TABLE file_contents (
            directory INTEGER NOT NULL REFERENCES directories,
            name BLOB NOT NULL,
            start INTEGER NOT NULL,
            content BLOB NOT NULL,
            UNIQUE (directory, name, start)
        ) STRICT;
        """

    // From this format on, the custody log may also have records of kinds 28 and 29.
    private static let profiles = """
        CREATE TABLE node_profiles (node BLOB PRIMARY KEY CHECK (length(node) = 32), profile BLOB NOT NULL) STRICT, WITHOUT ROWID;
        """

    private static let custody = """
        -- One row: the log as the newest head leads to it. Entries from `missing_from` up to `missing_to` are in it and not here yet.
        CREATE TABLE custody (
            only INTEGER PRIMARY KEY CHECK (only = 1),
            log BLOB NOT NULL,
            checkpoint BLOB NOT NULL,
            missing_from INTEGER NOT NULL DEFAULT 0,
            missing_to INTEGER NOT NULL DEFAULT 0,
            is_learnt INTEGER NOT NULL DEFAULT 1
        ) STRICT;
        -- `kind` and `subject` are in `entry`, too.
        CREATE TABLE custody_leaves (
            number INTEGER PRIMARY KEY,
            kind INTEGER NOT NULL,
            subject TEXT NOT NULL,
            hash BLOB NOT NULL,
            entry BLOB NOT NULL
        ) STRICT;
        CREATE INDEX custody_by_subject ON custody_leaves (kind, subject, number);
        CREATE INDEX custody_by_hash ON custody_leaves (hash);
        -- Full subtrees above the leaves.
        CREATE TABLE custody_nodes (
            level INTEGER NOT NULL,
            number INTEGER NOT NULL,
            hash BLOB NOT NULL,
            PRIMARY KEY (level, number)
        ) STRICT, WITHOUT ROWID;
        -- No number is given twice.
        CREATE TABLE custody_proposals (
            number INTEGER PRIMARY KEY AUTOINCREMENT,
            hash BLOB NOT NULL UNIQUE,
            entry BLOB NOT NULL
        ) STRICT;

        """

    private static let witnesses = """
        CREATE TABLE witness_words (
            witness BLOB NOT NULL PRIMARY KEY CHECK (length(witness) = 32),
            key BLOB NOT NULL,
            note BLOB NOT NULL,
            signed_at INTEGER NOT NULL
        ) STRICT, WITHOUT ROWID;
        -- Pairs of checkpoints that do not fit together. No row is ever deleted.
        CREATE TABLE fork_evidence (
            number INTEGER PRIMARY KEY,
            witness BLOB NOT NULL,
            own BLOB NOT NULL,
            other BLOB NOT NULL UNIQUE,
            found_at INTEGER NOT NULL,
            settled_at INTEGER
        ) STRICT;

        """

    private static let records = """
        CREATE TABLE node_days (
            node BLOB NOT NULL CHECK (length(node) = 32),
            day INTEGER NOT NULL,
            proofs INTEGER NOT NULL,
            failures INTEGER NOT NULL,
            answered INTEGER NOT NULL,
            missed INTEGER NOT NULL,
            challenges INTEGER NOT NULL,
            milliseconds INTEGER NOT NULL,
            PRIMARY KEY (day, node)
        ) STRICT, WITHOUT ROWID;

        """

    // `level` and `library` are how it was sealed: zstd's level, 0 for without, and the version of zstd.
    // A chunk's number stands for its id in other tables. `live` counts its replicas that count, `placed` tells whether it
    // ever had one; triggers keep both. Of `quorum` pieces `needed` bring it back; 0 where replicas are all of it. A piece is the
    // `piece`th of the chunk with the number `whole`, which counts as placed once enough pieces were there.
    private static let chunks = """
        CREATE TABLE chunks (
            number INTEGER PRIMARY KEY,
            id BLOB NOT NULL UNIQUE CHECK (length(id) = 32),
            epoch INTEGER NOT NULL,
            fingerprint BLOB UNIQUE,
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
            piece INTEGER
        ) STRICT;
        CREATE INDEX chunks_below_quorum ON chunks (id) WHERE placed AND live < quorum AND whole IS NULL;
        CREATE INDEX chunks_by_whole ON chunks (whole, piece) WHERE whole IS NOT NULL;
        CREATE INDEX chunks_unplaced ON chunks (placed) WHERE NOT placed;

        CREATE TABLE directories (key INTEGER PRIMARY KEY, path BLOB NOT NULL UNIQUE) STRICT;
        -- Without a directory, the name is the whole path.
        CREATE TABLE sources (
            chunk INTEGER NOT NULL REFERENCES chunks,
            position INTEGER NOT NULL,
            directory INTEGER REFERENCES directories,
            name BLOB NOT NULL,
            offset INTEGER NOT NULL,
            length INTEGER NOT NULL,
            PRIMARY KEY (chunk, position)
        ) STRICT, WITHOUT ROWID;

        CREATE TABLE kept_sealed (id BLOB NOT NULL UNIQUE CHECK (length(id) = 32), sealed BLOB NOT NULL) STRICT;
        CREATE TABLE part_paths (id BLOB NOT NULL UNIQUE CHECK (length(id) = 32), list BLOB NOT NULL) STRICT;

        """

    // States: 0 valid, 1 unproved, 2 suspect, 3 lost; the first three count. `state_at` and `detail` are since
    // when and how many tries, or when lost and why (3 is silence). `ordinal` is the beginning of the chunk's id as a number:
    // it orders a node's replicas as their ids do, at a quarter of the room. A node's `silent` is in milliseconds; its `lost`
    // leaves out what was replaced.
    private static let replicas = """
        CREATE TABLE nodes (
            key INTEGER PRIMARY KEY,
            id BLOB NOT NULL UNIQUE CHECK (length(id) = 32),
            agreement_key BLOB NOT NULL,
            label TEXT NOT NULL,
            last_seen INTEGER NOT NULL,
            silent INTEGER NOT NULL DEFAULT 0,
            owes_proof INTEGER NOT NULL DEFAULT 0,
            missed_at INTEGER,
            valid INTEGER NOT NULL DEFAULT 0,
            unproved INTEGER NOT NULL DEFAULT 0,
            suspect INTEGER NOT NULL DEFAULT 0,
            lost INTEGER NOT NULL DEFAULT 0,
            sealed_bytes INTEGER NOT NULL DEFAULT 0,
            counting INTEGER AS (valid + unproved + suspect)
        ) STRICT;
        CREATE TABLE replicas (
            chunk INTEGER NOT NULL REFERENCES chunks,
            node INTEGER NOT NULL REFERENCES nodes,
            ordinal INTEGER NOT NULL,
            state INTEGER NOT NULL,
            state_at INTEGER,
            detail INTEGER,
            since INTEGER NOT NULL,
            proven_at INTEGER NOT NULL,
            next_audit INTEGER NOT NULL,
            lease_until INTEGER NOT NULL,
            PRIMARY KEY (chunk, node)
        ) STRICT, WITHOUT ROWID;
        CREATE INDEX replicas_by_audit ON replicas (node, next_audit) WHERE state <= 2;
        CREATE INDEX replicas_by_lease ON replicas (node, lease_until, ordinal) WHERE state <= 2;
        CREATE INDEX replicas_by_node ON replicas (node, ordinal) WHERE state <= 2;
        CREATE INDEX replicas_by_proof ON replicas (node, proven_at) WHERE state <= 2;
        CREATE INDEX replicas_lost_by_silence ON replicas (node, ordinal) WHERE state = 3 AND detail = 3;

        """

    // Copies that their nodes are to let go. Their chunks may have left the catalog.
    private static let releases = """
        CREATE TABLE releases (
            node INTEGER NOT NULL REFERENCES nodes,
            id BLOB NOT NULL CHECK (length(id) = 32),
            epoch INTEGER NOT NULL,
            content_key BLOB NOT NULL,
            sealed_size INTEGER NOT NULL,
            lease_until INTEGER NOT NULL,
            not_before INTEGER NOT NULL DEFAULT 0,
            PRIMARY KEY (node, id)
        ) STRICT, WITHOUT ROWID;
        CREATE TABLE stock_runs (
            node INTEGER PRIMARY KEY REFERENCES nodes,
            record BLOB NOT NULL
        ) STRICT;
        CREATE INDEX releases_by_time ON releases (node, not_before);

        """

    // The quorum of no chunk that is copied is below `totals.least_quorum`: raising it to what it is already need not look at the chunks.
    private static let leastQuorum = """
        CREATE TRIGGER chunk_quorum_added AFTER INSERT ON chunks
            WHEN new.quorum < (SELECT least_quorum FROM totals) AND new.needed = 0 AND new.whole IS NULL BEGIN
            UPDATE totals SET least_quorum = new.quorum;
        END;
        CREATE TRIGGER chunk_quorum_lowered AFTER UPDATE OF quorum ON chunks
            WHEN new.quorum < (SELECT least_quorum FROM totals) BEGIN
            UPDATE totals SET least_quorum = new.quorum;
        END;

        """

    // What `status` shows, kept in step by triggers so that it is read at once. `settled` is the number of the last chunk that was
    // there when the newest snapshot was added.
    private static let counters = """
        CREATE TABLE totals (
            only INTEGER PRIMARY KEY CHECK (only = 1),
            chunks INTEGER NOT NULL,
            sealed_bytes INTEGER NOT NULL,
            below_quorum INTEGER NOT NULL,
            without_replica INTEGER NOT NULL,
            pending INTEGER NOT NULL,
            in_pieces INTEGER NOT NULL,
            least_quorum INTEGER NOT NULL,
            usual_quorum INTEGER NOT NULL DEFAULT 0,
            settled INTEGER NOT NULL
        ) STRICT;
        INSERT INTO totals VALUES (1, 0, 0, 0, 0, 0, 0, 0, 0, 0);
        CREATE TRIGGER chunk_added AFTER INSERT ON chunks WHEN new.whole IS NULL BEGIN
            UPDATE totals SET chunks = chunks + 1, sealed_bytes = sealed_bytes + new.sealed_size,
                in_pieces = in_pieces + (new.needed > 0);
        END;
        CREATE TRIGGER chunk_removed AFTER DELETE ON chunks WHEN old.whole IS NULL BEGIN
            UPDATE totals SET chunks = chunks - 1, sealed_bytes = sealed_bytes - old.sealed_size,
                in_pieces = in_pieces - (old.needed > 0),
                below_quorum = below_quorum - (old.placed AND old.live < old.quorum),
                without_replica = without_replica - (old.placed AND old.live < max(old.needed, 1)),
                pending = pending - old.placed * max(old.quorum - old.live, 0);
        END;
        CREATE TRIGGER piece_changed AFTER UPDATE OF live ON chunks
            WHEN new.whole IS NOT NULL AND (old.live > 0) <> (new.live > 0) BEGIN
            UPDATE chunks SET live = live + (new.live > 0) - (old.live > 0),
                placed = placed OR live + (new.live > 0) - (old.live > 0) >= needed
                WHERE number = new.whole;
        END;
        CREATE TRIGGER chunk_changed AFTER UPDATE OF live, placed, quorum ON chunks WHEN new.whole IS NULL BEGIN
            UPDATE totals SET
                below_quorum = below_quorum
                    - (old.placed AND old.live < old.quorum) + (new.placed AND new.live < new.quorum),
                without_replica = without_replica
                    - (old.placed AND old.live < max(old.needed, 1)) + (new.placed AND new.live < max(new.needed, 1)),
                pending = pending
                    - old.placed * max(old.quorum - old.live, 0) + new.placed * max(new.quorum - new.live, 0);
        END;
        CREATE TRIGGER chunk_completed AFTER UPDATE OF live, quorum ON chunks
            WHEN (old.live < old.quorum) <> (new.live < new.quorum) BEGIN
            UPDATE nodes SET lost = lost + (new.live < new.quorum) - (old.live < old.quorum)
                WHERE key IN (SELECT node FROM replicas WHERE chunk = new.number AND state = 3);
        END;
        CREATE TRIGGER replica_added AFTER INSERT ON replicas BEGIN
            UPDATE nodes SET
                valid = valid + (new.state = 0), unproved = unproved + (new.state = 1),
                suspect = suspect + (new.state = 2),
                lost = lost + (new.state = 3) * (SELECT live < quorum FROM chunks WHERE number = new.chunk),
                sealed_bytes = sealed_bytes
                    + (new.state <= 2) * (SELECT sealed_size FROM chunks WHERE number = new.chunk)
                WHERE key = new.node;
            UPDATE chunks SET placed = 1, live = live + (new.state <= 2) WHERE number = new.chunk AND needed = 0;
        END;
        CREATE TRIGGER replica_removed AFTER DELETE ON replicas BEGIN
            UPDATE nodes SET
                valid = valid - (old.state = 0), unproved = unproved - (old.state = 1),
                suspect = suspect - (old.state = 2),
                lost = lost - (old.state = 3) * (SELECT live < quorum FROM chunks WHERE number = old.chunk),
                sealed_bytes = sealed_bytes
                    - (old.state <= 2) * (SELECT sealed_size FROM chunks WHERE number = old.chunk)
                WHERE key = old.node;
            UPDATE chunks SET live = live - 1 WHERE number = old.chunk AND old.state <= 2 AND needed = 0;
        END;
        CREATE TRIGGER replica_changed AFTER UPDATE OF state ON replicas WHEN old.state <> new.state BEGIN
            UPDATE nodes SET
                valid = valid - (old.state = 0) + (new.state = 0),
                unproved = unproved - (old.state = 1) + (new.state = 1),
                suspect = suspect - (old.state = 2) + (new.state = 2),
                lost = lost + ((new.state = 3) - (old.state = 3))
                    * (SELECT live < quorum FROM chunks WHERE number = new.chunk),
                sealed_bytes = sealed_bytes + ((new.state <= 2) - (old.state <= 2))
                    * (SELECT sealed_size FROM chunks WHERE number = new.chunk)
                WHERE key = new.node;
            UPDATE chunks SET live = live - (old.state <= 2) + (new.state <= 2), placed = 1
                WHERE number = new.chunk AND (old.state <= 2) <> (new.state <= 2) AND needed = 0;
        END;

        """

    private static let snapshots = """
        CREATE TABLE snapshots (
            key INTEGER PRIMARY KEY,
            id BLOB NOT NULL UNIQUE CHECK (length(id) = 32),
            number INTEGER NOT NULL,
            created_at INTEGER NOT NULL,
            label TEXT NOT NULL,
            host TEXT NOT NULL,
            base BLOB NOT NULL,
            manifest_id BLOB NOT NULL,
            manifest_epoch INTEGER NOT NULL,
            manifest_key BLOB NOT NULL,
            manifest_size INTEGER NOT NULL,
            manifest_sealed_size INTEGER NOT NULL,
            files INTEGER NOT NULL,
            directories INTEGER NOT NULL,
            bytes INTEGER NOT NULL,
            problems INTEGER NOT NULL,
            backup_set TEXT NOT NULL,
            -- One in each line.
            tags TEXT NOT NULL,
            is_pinned INTEGER NOT NULL,
            is_learnt INTEGER NOT NULL DEFAULT 1,
            forgotten_at INTEGER
        ) STRICT;
        CREATE TABLE snapshot_roots (
            snapshot INTEGER NOT NULL REFERENCES snapshots ON DELETE CASCADE,
            position INTEGER NOT NULL,
            path BLOB NOT NULL,
            PRIMARY KEY (snapshot, position)
        ) STRICT, WITHOUT ROWID;
        CREATE TABLE head (only INTEGER PRIMARY KEY CHECK (only = 1), sequence INTEGER NOT NULL, record BLOB NOT NULL) STRICT;
        -- Sealed: the secrets in it open what holders have.
        CREATE TABLE ring (only INTEGER PRIMARY KEY CHECK (only = 1), sealed BLOB NOT NULL) STRICT;
        -- Every head of the history, the newest included.
        CREATE TABLE history (
            sequence INTEGER NOT NULL,
            hash BLOB NOT NULL CHECK (length(hash) = 32),
            PRIMARY KEY (sequence, hash)
        ) STRICT, WITHOUT ROWID;
        -- Which head a node said last that it keeps.
        CREATE TABLE head_keepers (
            node BLOB NOT NULL PRIMARY KEY CHECK (length(node) = 32),
            sequence INTEGER NOT NULL
        ) STRICT, WITHOUT ROWID;
        CREATE TABLE mailboxes (
            id BLOB NOT NULL UNIQUE CHECK (length(id) = 32),
            number INTEGER NOT NULL,
            created_at INTEGER NOT NULL
        ) STRICT;
        CREATE TABLE last_audit (
            only INTEGER PRIMARY KEY CHECK (only = 1),
            finished_at INTEGER NOT NULL,
            challenged INTEGER NOT NULL,
            valid INTEGER NOT NULL,
            suspect INTEGER NOT NULL,
            lost INTEGER NOT NULL
        ) STRICT;
        CREATE TABLE drills (
            backup_set TEXT NOT NULL PRIMARY KEY,
            finished_at INTEGER NOT NULL,
            files INTEGER NOT NULL,
            bytes INTEGER NOT NULL,
            failed INTEGER NOT NULL,
            first_file INTEGER NOT NULL
        ) STRICT, WITHOUT ROWID;
        CREATE TABLE database_drills (
            path BLOB NOT NULL PRIMARY KEY,
            finished_at INTEGER NOT NULL,
            problem TEXT NOT NULL
        ) STRICT, WITHOUT ROWID;

        """

    private static let files = """
        CREATE TABLE files (
            directory INTEGER NOT NULL REFERENCES directories,
            name BLOB NOT NULL,
            device INTEGER NOT NULL,
            inode INTEGER NOT NULL,
            size INTEGER NOT NULL,
            modified_seconds INTEGER NOT NULL,
            modified_nanoseconds INTEGER NOT NULL,
            changed_seconds INTEGER NOT NULL,
            changed_nanoseconds INTEGER NOT NULL,
            links INTEGER NOT NULL,
            content BLOB NOT NULL,
            -- Of databases, the hash of the copy.
            database BLOB,
            PRIMARY KEY (directory, name)
        ) STRICT, WITHOUT ROWID;
        -- What the pages of a database were, in parts: SQLite has a row in memory several times over while it writes it.
        CREATE TABLE file_pages (
            directory INTEGER NOT NULL REFERENCES directories,
            name BLOB NOT NULL,
            start INTEGER NOT NULL,
            hashes BLOB NOT NULL,
            UNIQUE (directory, name, start)
        ) STRICT;
        """
}
