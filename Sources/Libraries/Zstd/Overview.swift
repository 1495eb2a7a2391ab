// Compression with zstd.
//
// Decompression is bounded, because the input may come from a peer.
//
// `Compressor` and `Decompressor` are the entry points.
