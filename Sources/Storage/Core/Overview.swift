// What owners and holders have in common: stored formats, protocol messages and the ports.
//
// A folder may use only those before it: `Basics` (identifiers, time, wire encoding, errors), `Formats` (chunks, keys,
// manifests, messages, the custody log), `Ports` (what adapters implement), `Membership` (invitations and rosters).
//
// Core does no I/O, and does not import System.
