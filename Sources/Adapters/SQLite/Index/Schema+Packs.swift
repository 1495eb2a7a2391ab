extension Schema {
    // An entry has what is a blob's own and never changes. Its number is its pack's, shifted by 16 bits, plus its
    // position, so that a pack's entries lie together. A standing has what may change, for all entries in its mask: a
    // renewal rewrites one row per pack. Keys and terms are described by `RowTerms`. The indexes have only the
    // beginnings of random names, at a third of the size. They come before the rows, since sorting would need memory.
    static let packs = """
        CREATE TABLE packs (
            number INTEGER PRIMARY KEY,
            name BLOB NOT NULL CHECK (length(name) = 32),
            length INTEGER NOT NULL DEFAULT 0,
            dead_blobs INTEGER NOT NULL DEFAULT 0,
            dead_bytes INTEGER NOT NULL DEFAULT 0,
            read_at INTEGER
        ) STRICT;
        CREATE UNIQUE INDEX packs_by_name ON packs (name);
        CREATE INDEX packs_untidy ON packs (name) WHERE dead_blobs > 0;
        CREATE INDEX packs_by_reading ON packs (read_at);

        CREATE TABLE entries (
            number INTEGER PRIMARY KEY,
            chunk BLOB NOT NULL CHECK (length(chunk) = 32),
            key BLOB CHECK (length(key) = 32),
            size INTEGER NOT NULL CHECK (size >= 0),
            block INTEGER NOT NULL CHECK (block >= 0),
            terms BLOB NOT NULL,
            group_tag BLOB,
            stored_at INTEGER NOT NULL
        ) STRICT;
        CREATE INDEX entries_by_chunk ON entries (substr(chunk, 1, 5));
        CREATE INDEX entries_by_group ON entries (substr(group_tag, 1, 5)) WHERE group_tag IS NOT NULL;

        -- `overhead` is what each blob takes beyond its sealed chunk; NULL if they take nothing at all.
        CREATE TABLE standings (
            number INTEGER PRIMARY KEY,
            mask BLOB NOT NULL,
            state INTEGER NOT NULL CHECK (state BETWEEN 0 AND 3),
            lease_until INTEGER NOT NULL,
            trashed_until INTEGER,
            guarded_until INTEGER,
            member_tag BLOB,
            terms BLOB NOT NULL,
            overhead INTEGER,
            chunks INTEGER NOT NULL,
            bytes INTEGER NOT NULL,
            ends_at INTEGER NOT NULL AS (CASE state WHEN 1 THEN ifnull(trashed_until, lease_until) ELSE lease_until END)
        ) STRICT;
        CREATE INDEX standings_expiring ON standings (ends_at) WHERE state = 0;
        CREATE INDEX standings_discarded ON standings (ends_at) WHERE state <> 0;

        INSERT INTO packs (number, name, length) SELECT rowid, key, stored_size FROM holdings;
        INSERT INTO entries SELECT rowid << 16, chunk, key, size, 0, sealed_terms, group_tag, stored_at FROM holdings;
        INSERT INTO standings SELECT rowid << 16, x'01', state, lease_until, trashed_until, guarded_until, member_tag,
            x'', iif(stored_size = 0, NULL, stored_size - size), 1, stored_size FROM holdings;
        DROP TRIGGER holding_removed;
        DROP TRIGGER member_removed;
        DROP TRIGGER voucher_removed;
        DROP TABLE holdings;

        CREATE TRIGGER standing_added AFTER INSERT ON standings BEGIN
            UPDATE usage SET chunks = chunks + new.chunks, stored_bytes = stored_bytes + new.bytes,
                trashed = trashed + (new.state = 1) * new.chunks, damaged = damaged + (new.state = 2) * new.chunks,
                missing = missing + (new.state = 3) * new.chunks;
            INSERT INTO member_usage SELECT new.member_tag, new.chunks, new.bytes, iif(new.state = 0, new.bytes, 0)
                WHERE new.member_tag IS NOT NULL
                ON CONFLICT (tag) DO UPDATE SET chunks = chunks + excluded.chunks,
                    stored_bytes = stored_bytes + excluded.stored_bytes, needed_bytes = needed_bytes + excluded.needed_bytes;
        END;
        CREATE TRIGGER standing_removed AFTER DELETE ON standings BEGIN
            UPDATE usage SET chunks = chunks - old.chunks, stored_bytes = stored_bytes - old.bytes,
                trashed = trashed - (old.state = 1) * old.chunks, damaged = damaged - (old.state = 2) * old.chunks,
                missing = missing - (old.state = 3) * old.chunks;
            UPDATE member_usage SET chunks = chunks - old.chunks, stored_bytes = stored_bytes - old.bytes,
                needed_bytes = needed_bytes - iif(old.state = 0, old.bytes, 0) WHERE tag = old.member_tag;
            DELETE FROM member_usage WHERE tag = old.member_tag AND chunks = 0;
        END;
        CREATE TRIGGER pack_changed AFTER UPDATE OF dead_bytes ON packs BEGIN
            UPDATE usage SET stored_bytes = stored_bytes - old.dead_bytes + new.dead_bytes;
        END;
        CREATE TRIGGER pack_removed AFTER DELETE ON packs BEGIN
            UPDATE usage SET stored_bytes = stored_bytes - old.dead_bytes;
        END;
        """
}
