import QuloudSQLite

extension Schema {
    /// What `SQLiteTextIndex` keeps.
    package static let texts = Schema(name: "search index", applicationID: 0x514C_5458, migrations: [tables, meanings])

    private static let tables = """
        CREATE TABLE files (path TEXT PRIMARY KEY, content TEXT NOT NULL) STRICT, WITHOUT ROWID;
        CREATE TABLE parts (passage INTEGER PRIMARY KEY, path TEXT NOT NULL) STRICT;
        CREATE INDEX parts_by_path ON parts (path);
        CREATE VIRTUAL TABLE passages USING fts5 (text, tokenize = 'unicode61 remove_diacritics 2');
        """

    /// The old passages stay searchable. Their stamps are cleared, so that the next run prepares them as `Keywords` does.
    private static let meanings = """
        ALTER TABLE parts ADD COLUMN text TEXT NOT NULL DEFAULT '';
        UPDATE parts SET text = (SELECT text FROM passages WHERE rowid = parts.passage);
        DROP TABLE passages;
        CREATE VIRTUAL TABLE words USING fts5 (text, tokenize = 'porter unicode61 remove_diacritics 2');
        INSERT INTO words (rowid, text) SELECT passage, text FROM parts;
        UPDATE files SET content = '';
        ALTER TABLE files ADD COLUMN skipped TEXT;
        CREATE TABLE documents (path TEXT PRIMARY KEY, bytes BLOB NOT NULL) STRICT;
        CREATE TABLE vectors (passage INTEGER PRIMARY KEY REFERENCES parts ON DELETE CASCADE, floats BLOB NOT NULL) STRICT;
        CREATE TABLE settings (name TEXT PRIMARY KEY, value TEXT NOT NULL) STRICT, WITHOUT ROWID;
        CREATE TABLE history (
            number INTEGER PRIMARY KEY, at INTEGER NOT NULL, question TEXT NOT NULL, answer TEXT, files TEXT NOT NULL
        ) STRICT;
        """
}
