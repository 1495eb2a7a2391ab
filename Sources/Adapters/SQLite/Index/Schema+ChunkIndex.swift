extension Schema {
    /// The holder's index. Blobs are its truth: what it cannot know from them is kept small.
    package static let chunkIndex = Schema(
        name: "chunk index", applicationID: 0x514C_4449,
        steps: [Step(format: 1, chunkIndexFormat1), Step(format: 4, packs)])

    // `holdings` has row ids, since keys are random: rows are appended, and only the small index of keys is written all over.
    // `ends_at` is when the holding is due for removal: a trashed one when its time in the trash ends, any other with its lease.
    private static let chunkIndexFormat1 = """
        CREATE TABLE holdings (
            key BLOB NOT NULL UNIQUE CHECK (length(key) = 32),
            chunk BLOB NOT NULL CHECK (length(chunk) = 32),
            size INTEGER NOT NULL CHECK (size >= 0),
            stored_size INTEGER NOT NULL CHECK (stored_size >= 0),
            sealed_terms BLOB NOT NULL,
            group_tag BLOB,
            lease_until INTEGER NOT NULL,
            stored_at INTEGER NOT NULL,
            state INTEGER NOT NULL CHECK (state BETWEEN 0 AND 3),
            trashed_until INTEGER,
            guarded_until INTEGER,
            member_tag BLOB,
            ends_at INTEGER NOT NULL AS (CASE state WHEN 1 THEN ifnull(trashed_until, lease_until) ELSE lease_until END)
        ) STRICT;
        CREATE INDEX holdings_by_chunk ON holdings (chunk, member_tag);
        CREATE TABLE stock_records (member_tag BLOB NOT NULL PRIMARY KEY, record BLOB NOT NULL) STRICT;
        CREATE INDEX holdings_by_end ON holdings (ends_at, key);
        CREATE INDEX holdings_by_group ON holdings (group_tag, chunk) WHERE group_tag IS NOT NULL;

        CREATE TABLE usage (
            only INTEGER PRIMARY KEY CHECK (only = 1),
            chunks INTEGER NOT NULL,
            stored_bytes INTEGER NOT NULL,
            trashed INTEGER NOT NULL,
            damaged INTEGER NOT NULL,
            missing INTEGER NOT NULL
        ) STRICT;
        INSERT INTO usage VALUES (1, 0, 0, 0, 0, 0);
        CREATE TRIGGER holding_added AFTER INSERT ON holdings BEGIN
            UPDATE usage SET chunks = chunks + 1, stored_bytes = stored_bytes + new.stored_size,
                trashed = trashed + (new.state = 1), damaged = damaged + (new.state = 2),
                missing = missing + (new.state = 3);
        END;
        CREATE TRIGGER holding_removed AFTER DELETE ON holdings BEGIN
            UPDATE usage SET chunks = chunks - 1, stored_bytes = stored_bytes - old.stored_size,
                trashed = trashed - (old.state = 1), damaged = damaged - (old.state = 2),
                missing = missing - (old.state = 3);
        END;
        CREATE TRIGGER holding_changed AFTER UPDATE OF stored_size, state ON holdings BEGIN
            UPDATE usage SET stored_bytes = stored_bytes - old.stored_size + new.stored_size,
                trashed = trashed - (old.state = 1) + (new.state = 1),
                damaged = damaged - (old.state = 2) + (new.state = 2),
                missing = missing - (old.state = 3) + (new.state = 3);
        END;

        CREATE TABLE member_usage (
            tag BLOB NOT NULL PRIMARY KEY,
            chunks INTEGER NOT NULL,
            stored_bytes INTEGER NOT NULL,
            needed_bytes INTEGER NOT NULL
        ) STRICT, WITHOUT ROWID;
        CREATE TRIGGER member_added AFTER INSERT ON holdings WHEN new.member_tag IS NOT NULL BEGIN
            INSERT INTO member_usage VALUES (new.member_tag, 1, new.stored_size, iif(new.state = 0, new.stored_size, 0))
                ON CONFLICT (tag) DO UPDATE SET chunks = chunks + 1, stored_bytes = stored_bytes + excluded.stored_bytes,
                    needed_bytes = needed_bytes + excluded.needed_bytes;
        END;
        CREATE TRIGGER member_removed AFTER DELETE ON holdings WHEN old.member_tag IS NOT NULL BEGIN
            UPDATE member_usage SET chunks = chunks - 1, stored_bytes = stored_bytes - old.stored_size,
                needed_bytes = needed_bytes - iif(old.state = 0, old.stored_size, 0) WHERE tag = old.member_tag;
            DELETE FROM member_usage WHERE tag = old.member_tag AND chunks = 0;
        END;
        CREATE TRIGGER member_changed AFTER UPDATE OF stored_size, member_tag, state ON holdings
            WHEN new.member_tag IS NOT old.member_tag OR new.stored_size <> old.stored_size OR new.state <> old.state BEGIN
            UPDATE member_usage SET chunks = chunks - 1, stored_bytes = stored_bytes - old.stored_size,
                needed_bytes = needed_bytes - iif(old.state = 0, old.stored_size, 0) WHERE tag = old.member_tag;
            INSERT INTO member_usage SELECT new.member_tag, 1, new.stored_size, iif(new.state = 0, new.stored_size, 0)
                WHERE new.member_tag IS NOT NULL
                ON CONFLICT (tag) DO UPDATE SET chunks = chunks + 1, stored_bytes = stored_bytes + excluded.stored_bytes,
                    needed_bytes = needed_bytes + excluded.needed_bytes;
            DELETE FROM member_usage WHERE tag = old.member_tag AND chunks = 0;
        END;

        -- Which store the blobs are that this index tells of.
        CREATE TABLE store (
            only INTEGER PRIMARY KEY CHECK (only = 1),
            id BLOB NOT NULL CHECK (length(id) = 32)
        ) STRICT;

        -- What the key derives from that this node cosigns with: whoever loses what it saw takes another one.
        CREATE TABLE witness (
            only INTEGER PRIMARY KEY CHECK (only = 1),
            name BLOB NOT NULL CHECK (length(name) = 32)
        ) STRICT;
        -- The newest checkpoint of each owner's log, and the last one that did not extend it. No row is ever deleted.
        CREATE TABLE witnessed_logs (
            owner BLOB NOT NULL UNIQUE CHECK (length(owner) = 32),
            member_tag BLOB NOT NULL,
            latest BLOB NOT NULL,
            refused BLOB NOT NULL
        ) STRICT;
        CREATE INDEX witnessed_logs_by_member ON witnessed_logs (member_tag);

        CREATE TABLE heads (
            key BLOB NOT NULL UNIQUE CHECK (length(key) = 32),
            record BLOB NOT NULL
        ) STRICT;
        CREATE TABLE head_vouchers (
            holding BLOB NOT NULL UNIQUE CHECK (length(holding) = 32),
            head BLOB NOT NULL CHECK (length(head) = 32)
        ) STRICT;
        CREATE INDEX head_vouchers_by_head ON head_vouchers (head);
        -- Heads that were kept before. They go with the last holding that vouched for them.
        CREATE TABLE earlier_heads (
            number INTEGER PRIMARY KEY,
            key BLOB NOT NULL CHECK (length(key) = 32),
            record BLOB NOT NULL,
            replaced_at INTEGER NOT NULL
        ) STRICT;
        CREATE INDEX earlier_heads_by_time ON earlier_heads (key, replaced_at);
        CREATE TABLE earlier_vouchers (
            holding BLOB NOT NULL CHECK (length(holding) = 32),
            head INTEGER NOT NULL REFERENCES earlier_heads ON DELETE CASCADE,
            PRIMARY KEY (holding, head)
        ) STRICT, WITHOUT ROWID;
        CREATE INDEX earlier_vouchers_by_head ON earlier_vouchers (head);
        CREATE TRIGGER voucher_removed AFTER DELETE ON holdings BEGIN
            DELETE FROM head_vouchers WHERE holding = old.key;
            DELETE FROM earlier_vouchers WHERE holding = old.key;
        END;
        CREATE TRIGGER earlier_unvouched AFTER DELETE ON earlier_vouchers
            WHEN NOT EXISTS (SELECT 1 FROM earlier_vouchers WHERE head = old.head) BEGIN
            DELETE FROM earlier_heads WHERE number = old.head;
        END;
        CREATE TRIGGER head_unvouched AFTER DELETE ON head_vouchers
            WHEN NOT EXISTS (SELECT 1 FROM head_vouchers WHERE head = old.head) BEGIN
            DELETE FROM heads WHERE key = old.head;
        END;
        """
}
