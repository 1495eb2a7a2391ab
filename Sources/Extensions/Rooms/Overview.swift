// Rooms and encrypted tables: computing on data that stays encrypted.
//
// `RoomExtension` plugs it in. Formats and Rules are pure. Host, Members and Tables carry out one role each, as a
// `Participant`, over the ports `RoomStore`, `RoomLine` and `BFVEngine`. It builds on Sharing and EventLogs.
