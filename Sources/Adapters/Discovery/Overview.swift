// Announces and finds invitations on the local network, through Avahi.
