// Direct links: `LinkCarrier` on TCP and TLS 1.3, through OpenSSL. Each side proves that it holds its node key.
//
// `TLSCarrier` dials and `TLSListener` accepts. Both take a `TLSStream` through its handshake and give it to a
// `TLSLink`, whose `LinkPump` moves frames on a thread of its own. System's `LinePace` sizes the bytes in flight,
// and a `StrandBundle` spreads them over several connections where one would be slow.
//
// `ReservedPort` links two nodes that both dial. `Forwarder` shares the broker's port with links, and meters it.
