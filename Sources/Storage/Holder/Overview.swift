// The holder role: store other owners' chunks, serve them, prove that they are there, and witness histories. Every
// service takes a `HolderContext`.
//
// `AcceptChunks` works through store requests, and `AnswerQuestions` answers all other requests. `HolderHost` opens
// and closes a holder, and every new chunk passes `Admission`. The types named `…Rule` make their decisions.
