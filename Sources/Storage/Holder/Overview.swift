// The holder role: store other owners' chunks, serve them, prove that they are there, and witness histories. Every
// service takes a `HolderContext`.
//
// `AcceptChunks` works through store requests, and `AnswerQuestions` answers all other requests. The types named
// `…Rule` make their decisions.
