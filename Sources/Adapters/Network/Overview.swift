// This machine's place on the network.
//
// `Interfaces` lists its addresses and its router. `UPnPRouter` asks that router to forward ports, through miniupnpc.
