#pragma once
#include <nats/nats.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>

// Begins TLS on a connected socket and writes the last certificate that the server shows, in PEM: that of its authority, where it
// shows it. Nobody has checked it. Returns how many bytes there are, 0 for none.
static inline int quloud_shown_authority(int socket, char *pem, int size) {
    int count = 0;
    SSL_CTX *context = SSL_CTX_new(TLS_client_method());
    SSL *tls = context ? SSL_new(context) : NULL;
    if (tls && SSL_set_fd(tls, socket) == 1 && SSL_connect(tls) == 1) {
        STACK_OF(X509) *chain = SSL_get_peer_cert_chain(tls);
        BIO *out = BIO_new(BIO_s_mem());
        if (chain && sk_X509_num(chain) > 0 && out &&
            PEM_write_bio_X509(out, sk_X509_value(chain, sk_X509_num(chain) - 1)) == 1)
            count = BIO_read(out, pem, size);
        BIO_free(out);
    }
    SSL_free(tls);
    SSL_CTX_free(context);
    return count > 0 ? count : 0;
}
