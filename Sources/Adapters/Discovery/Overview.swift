// Announces and finds invitations and link ports on the local network, through Avahi.
//
// `InvitationBeacon` announces an invitation, and `InvitationSearch` finds them. `LinkDiscovery` does both for links.
