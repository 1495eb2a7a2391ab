// The owner's catalog and the holder's index, in SQLite.
//
// `SQLiteOwnerCatalog` implements `OwnerCatalog`, and `SQLiteChunkIndex` implements `ChunkIndex`. One call is one
// transaction. `Database` wraps the library, and each `Schema` lists its migrations in order.
