// Reed-Solomon erasure coding with ISA-L.
//
// `ErasureCode` is the only entry point. Core decides which chunks are coded, and encrypts the pieces.
