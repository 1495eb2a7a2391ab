// A node as commands see it: operations, schedules and health, over whatever adapters it is given.
//
// `OwnerService` and `HolderService` run the two roles, and `OwnerSchedule` starts the owner's background work. Each
// request of a command is an `Operation` that runs in `NodeServices`.
//
// Extensions plug in through `NodeExtension`.
