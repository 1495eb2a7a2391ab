// Lists, restores and drills the SQLite databases in snapshots. The page-level backup itself is part of Owner.
//
// `DatabaseExtension` plugs it in, and `DatabaseService` finds the versions of a database.
