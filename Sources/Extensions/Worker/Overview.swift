// The programs that Search and Jobs run: llama.cpp and pdftotext in bubblewrap, tpm2-tools, and a local model server.
