// Turns reports into text for people, and into metrics.
//
// `Reports` has the output of commands, by topic, and `Health` derives findings from a status. `SafeText` keeps users'
// text from controlling a terminal.
