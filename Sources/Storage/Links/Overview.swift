// Direct links between members, and the two fabrics that use them before the relay.
//
// Formats has what links carry and what a node remembers of its peers. Rules has the pure decisions. Peers makes and
// keeps the links. Fabric wraps the broker's fabrics, which keep the tickets, receipts and broadcasts.
