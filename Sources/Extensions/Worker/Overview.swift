// The programs that Search and Jobs run: llama.cpp and the converters in bubblewrap, and tpm2-tools. Also the clients for
// a local model server and for a model hub.
