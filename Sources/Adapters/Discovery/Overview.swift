// Announces and finds invitations on the local network, through Avahi.
//
// `InvitationBeacon` announces one, and `InvitationSearch` finds them.
