// Adapters for the extensions' own ports, with one folder for each extension.
//
// `SQLiteLogSpool` implements `LogSpool`, `SQLiteTextIndex` implements `TextIndex`, and `FileDeedStore` implements
// `DeedStore`.
