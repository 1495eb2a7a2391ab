// Reads the repositories of other backup programs by running those programs.
//
// `ResticRepository` and `BorgRepository` implement `ForeignRepository`. They mount or extract one snapshot at a time
// in a `Workspace`.
