// TLS 1.3 between two Ed25519 keys. A session works on two buffers in memory, and the caller moves their bytes to and
// from a socket, so OpenSSL neither blocks nor raises SIGPIPE. (Its own read-ahead would move all buffered bytes once
// for every record.)
//
// No OpenSSL type appears in a function that Swift calls, because CCrypto and CNATS declare the same types. No socket
// header is included, because Swift would take its types to belong to this module.
#pragma once
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>

#define QULOUD_TLS_DONE 0
#define QULOUD_TLS_WANTS_INPUT 1
// The peer sent close_notify.
#define QULOUD_TLS_CLOSED 2
// This side rejected the peer's key.
#define QULOUD_TLS_UNTRUSTED 3
// The peer rejected this side's key.
#define QULOUD_TLS_REJECTED 4
#define QULOUD_TLS_FAILED 5

#define QULOUD_TLS_KEY_BYTES 32
// A node's certificate has about 220 bytes.
#define QULOUD_TLS_CERTIFICATE_BYTES_MAX 1024

typedef struct {
    SSL_CTX *ssl;
    BIO_METHOD *buffers;
    // An ALPN list with one entry: its length, then its name.
    unsigned char protocol[256];
} quloud_tls_context;

typedef struct {
    unsigned char *bytes;
    size_t start, end, capacity;
} quloud_tls_buffer;

typedef int (*quloud_tls_admits)(void *argument, const unsigned char *key);

typedef struct {
    SSL *ssl;
    quloud_tls_buffer input, output;
    quloud_tls_admits admits;
    void *argument;
    int is_untrusted;
} quloud_tls;

// Buffers

// Where `count` more bytes fit; NULL without memory.
static inline unsigned char *quloud_tls_reserve(quloud_tls_buffer *buffer, size_t count) {
    if (buffer->start == buffer->end) buffer->start = buffer->end = 0;
    if (buffer->capacity - buffer->end < count) {
        size_t capacity = 2 * buffer->end + count;
        unsigned char *bytes = realloc(buffer->bytes, capacity);
        if (bytes == NULL) return NULL;
        buffer->bytes = bytes;
        buffer->capacity = capacity;
    }
    return buffer->bytes + buffer->end;
}

static inline void *quloud_tls_input_space(quloud_tls *tls, size_t count) {
    return quloud_tls_reserve(&tls->input, count);
}
static inline void quloud_tls_input_added(quloud_tls *tls, size_t count) { tls->input.end += count; }
static inline size_t quloud_tls_input_count(const quloud_tls *tls) { return tls->input.end - tls->input.start; }

static inline size_t quloud_tls_output_count(const quloud_tls *tls) { return tls->output.end - tls->output.start; }
static inline const void *quloud_tls_output(const quloud_tls *tls) { return tls->output.bytes + tls->output.start; }
static inline void quloud_tls_output_sent(quloud_tls *tls, size_t count) { tls->output.start += count; }

static inline int quloud_tls_bio_read(BIO *bio, char *bytes, size_t count, size_t *done) {
    quloud_tls *tls = BIO_get_data(bio);
    size_t available = quloud_tls_input_count(tls);
    BIO_clear_retry_flags(bio);
    *done = count < available ? count : available;
    if (*done == 0) {
        BIO_set_retry_read(bio);
        return 0;
    }
    memcpy(bytes, tls->input.bytes + tls->input.start, *done);
    tls->input.start += *done;
    return 1;
}

static inline int quloud_tls_bio_write(BIO *bio, const char *bytes, size_t count, size_t *done) {
    quloud_tls *tls = BIO_get_data(bio);
    unsigned char *space = quloud_tls_reserve(&tls->output, count);
    BIO_clear_retry_flags(bio);
    *done = 0;
    if (space == NULL) return 0;
    memcpy(space, bytes, count);
    tls->output.end += count;
    *done = count;
    return 1;
}

static inline long quloud_tls_bio_control(BIO *bio, int command, long number, void *pointer) {
    return command == BIO_CTRL_FLUSH;
}

// Handshake callbacks

// OpenSSL does not call quloud_tls_select_protocol for a client that names no protocol.
static inline int quloud_tls_require_protocol(SSL *ssl, int *alert, void *argument) {
    const unsigned char *list;
    size_t count;
    if (SSL_client_hello_get0_ext(ssl, TLSEXT_TYPE_application_layer_protocol_negotiation, &list, &count) == 1)
        return SSL_CLIENT_HELLO_SUCCESS;
    *alert = SSL_AD_NO_APPLICATION_PROTOCOL;
    return SSL_CLIENT_HELLO_ERROR;
}

static inline int quloud_tls_select_protocol(SSL *ssl, const unsigned char **out, unsigned char *out_count,
                                             const unsigned char *offered, unsigned int count, void *argument) {
    const unsigned char *own = ((quloud_tls_context *)argument)->protocol;
    unsigned char *chosen;
    if (SSL_select_next_proto(&chosen, out_count, own, own[0] + 1u, offered, count) != OPENSSL_NPN_NEGOTIATED)
        return SSL_TLSEXT_ERR_ALERT_FATAL;
    *out = chosen;
    return SSL_TLSEXT_ERR_OK;
}

// Replaces X.509 verification: only the key counts. OpenSSL checks afterwards that the peer holds it.
static inline int quloud_tls_verify(X509_STORE_CTX *store, void *argument) {
    const unsigned char *own = ((quloud_tls_context *)argument)->protocol, *chosen;
    SSL *ssl = X509_STORE_CTX_get_ex_data(store, SSL_get_ex_data_X509_STORE_CTX_idx());
    quloud_tls *tls = SSL_get_app_data(ssl);
    EVP_PKEY *key = X509_get0_pubkey(X509_STORE_CTX_get0_cert(store));
    unsigned char bytes[QULOUD_TLS_KEY_BYTES];
    size_t count = sizeof bytes;
    unsigned int chosen_count;
    SSL_get0_alpn_selected(ssl, &chosen, &chosen_count);
    if (chosen_count == own[0] && memcmp(chosen, own + 1, chosen_count) == 0 && key != NULL &&
        EVP_PKEY_get_id(key) == EVP_PKEY_ED25519 && EVP_PKEY_get_raw_public_key(key, bytes, &count) == 1 &&
        count == sizeof bytes && tls->admits != NULL) {
        if (tls->admits(tls->argument, bytes)) return 1;
        tls->is_untrusted = 1;
    }
    X509_STORE_CTX_set_error(store, X509_V_ERR_CERT_REJECTED);
    return 0;
}

// Contexts

// Why the last call on this thread failed. Never NULL.
static inline const char *quloud_tls_reason(void) {
    unsigned long error = ERR_peek_last_error();
    const char *reason = error == 0 ? NULL : ERR_reason_error_string(error);
    ERR_clear_error();
    return reason != NULL ? reason : "unknown TLS error";
}

// The certificate only carries the key. Its other fields are constants that no peer reads.
static inline int quloud_tls_use_key(SSL_CTX *ssl, const void *seed) {
    EVP_PKEY *key = EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, NULL, seed, QULOUD_TLS_KEY_BYTES);
    X509 *certificate = X509_new();
    int done = key != NULL && certificate != NULL && X509_set_version(certificate, 2) == 1 &&
               ASN1_INTEGER_set(X509_get_serialNumber(certificate), 1) == 1 &&
               ASN1_TIME_set_string(X509_getm_notBefore(certificate), "700101000000Z") == 1 &&
               ASN1_TIME_set_string(X509_getm_notAfter(certificate), "99991231235959Z") == 1 &&
               X509_NAME_add_entry_by_txt(X509_get_subject_name(certificate), "CN", MBSTRING_ASC,
                                          (const unsigned char *)"quloud", -1, -1, 0) == 1 &&
               X509_set_issuer_name(certificate, X509_get_subject_name(certificate)) == 1 &&
               X509_set_pubkey(certificate, key) == 1 && X509_sign(certificate, key, NULL) > 0 &&
               SSL_CTX_use_certificate(ssl, certificate) == 1 && SSL_CTX_use_PrivateKey(ssl, key) == 1;
    X509_free(certificate);
    EVP_PKEY_free(key);
    return done;
}

// Names every algorithm, so that the system's openssl.cnf cannot make two nodes disagree.
static inline int quloud_tls_configure(quloud_tls_context *context) {
    SSL_CTX *ssl = context->ssl;
    SSL_CTX_set_security_level(ssl, 2);
    SSL_CTX_set_options(ssl, SSL_OP_NO_TICKET);
    SSL_CTX_set_mode(ssl, SSL_MODE_NO_AUTO_CHAIN | SSL_MODE_AUTO_RETRY);
    SSL_CTX_set_session_cache_mode(ssl, SSL_SESS_CACHE_OFF);
    SSL_CTX_set_max_cert_list(ssl, QULOUD_TLS_CERTIFICATE_BYTES_MAX);
    SSL_CTX_set_verify(ssl, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, NULL);
    SSL_CTX_set_cert_verify_callback(ssl, quloud_tls_verify, context);
    SSL_CTX_set_client_hello_cb(ssl, quloud_tls_require_protocol, NULL);
    SSL_CTX_set_alpn_select_cb(ssl, quloud_tls_select_protocol, context);
    return SSL_CTX_set_min_proto_version(ssl, TLS1_3_VERSION) == 1 &&
           SSL_CTX_set_max_proto_version(ssl, TLS1_3_VERSION) == 1 && SSL_CTX_set_num_tickets(ssl, 0) == 1 &&
           SSL_CTX_set_ciphersuites(ssl, "TLS_AES_128_GCM_SHA256:TLS_CHACHA20_POLY1305_SHA256") == 1 &&
           SSL_CTX_set1_groups_list(ssl, "X25519") == 1 && SSL_CTX_set1_sigalgs_list(ssl, "ed25519") == 1 &&
           SSL_CTX_set1_client_sigalgs_list(ssl, "ed25519") == 1 &&
           // Unlike the others, this returns 0 on success.
           SSL_CTX_set_alpn_protos(ssl, context->protocol, context->protocol[0] + 1u) == 0;
}

// Only after its last session.
static inline void quloud_tls_context_free(quloud_tls_context *context) {
    SSL_CTX_free(context->ssl);
    BIO_meth_free(context->buffers);
    free(context);
}

// For the Ed25519 key of a 32-byte seed, and an ALPN name. NULL on failure.
static inline quloud_tls_context *quloud_tls_context_new(const void *seed, const char *protocol) {
    size_t count = strlen(protocol);
    quloud_tls_context *context = count > 0 && count < 256 ? calloc(1, sizeof *context) : NULL;
    if (context == NULL) return NULL;
    context->protocol[0] = (unsigned char)count;
    memcpy(context->protocol + 1, protocol, count);
    // Links' threads may still run at exit, so OpenSSL must not free its state then. Only its first call decides that.
    OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, NULL);
    ERR_clear_error();
    context->ssl = SSL_CTX_new(TLS_method());
    context->buffers = BIO_meth_new(BIO_TYPE_SOURCE_SINK, "quloud buffers");
    if (context->ssl != NULL && context->buffers != NULL &&
        BIO_meth_set_read_ex(context->buffers, quloud_tls_bio_read) == 1 &&
        BIO_meth_set_write_ex(context->buffers, quloud_tls_bio_write) == 1 &&
        BIO_meth_set_ctrl(context->buffers, quloud_tls_bio_control) == 1 && quloud_tls_configure(context) &&
        quloud_tls_use_key(context->ssl, seed))
        return context;
    quloud_tls_context_free(context);
    return NULL;
}

// Sessions. One thread at a time may use each.

static inline void quloud_tls_free(quloud_tls *tls) {
    SSL_free(tls->ssl);
    free(tls->input.bytes);
    free(tls->output.bytes);
    free(tls);
}

// NULL without memory.
static inline quloud_tls *quloud_tls_new(const quloud_tls_context *context, int is_server) {
    quloud_tls *tls = calloc(1, sizeof *tls);
    if (tls == NULL) return NULL;
    tls->ssl = SSL_new(context->ssl);
    BIO *bio = BIO_new(context->buffers);
    if (tls->ssl == NULL || bio == NULL || SSL_set_app_data(tls->ssl, tls) != 1) {
        BIO_free(bio);
        quloud_tls_free(tls);
        return NULL;
    }
    BIO_set_data(bio, tls);
    BIO_set_init(bio, 1);
    SSL_set_bio(tls->ssl, bio, bio);
    if (is_server)
        SSL_set_accept_state(tls->ssl);
    else
        SSL_set_connect_state(tls->ssl);
    return tls;
}

static inline int quloud_tls_status(const quloud_tls *tls, int result) {
    if (result == 1) return QULOUD_TLS_DONE;
    int error = SSL_get_error(tls->ssl, result);
    if (error == SSL_ERROR_WANT_READ) return QULOUD_TLS_WANTS_INPUT;
    if (error == SSL_ERROR_ZERO_RETURN) return QULOUD_TLS_CLOSED;
    if (tls->is_untrusted) return QULOUD_TLS_UNTRUSTED;
    if (ERR_GET_REASON(ERR_peek_last_error()) == SSL_R_SSLV3_ALERT_BAD_CERTIFICATE) return QULOUD_TLS_REJECTED;
    return QULOUD_TLS_FAILED;
}

// Takes the handshake as far as the input allows. `admits` gets the peer's key, and returns 0 to reject it.
static inline int quloud_tls_handshake(quloud_tls *tls, void *argument, quloud_tls_admits admits) {
    tls->admits = admits;
    tls->argument = argument;
    ERR_clear_error();
    int result = SSL_do_handshake(tls->ssl);
    tls->admits = NULL;
    return quloud_tls_status(tls, result);
}

// Decrypts one record. With room for 16 KiB, no plaintext stays behind.
static inline int quloud_tls_read(quloud_tls *tls, void *bytes, size_t room, size_t *count) {
    ERR_clear_error();
    return quloud_tls_status(tls, SSL_read_ex(tls->ssl, bytes, room, count));
}

// Appends all of the bytes to the output, encrypted.
static inline int quloud_tls_write(quloud_tls *tls, const void *bytes, size_t count) {
    size_t written;
    ERR_clear_error();
    return quloud_tls_status(tls, SSL_write_ex(tls->ssl, bytes, count, &written));
}

// The next write uses a new key.
static inline int quloud_tls_update_key(quloud_tls *tls) {
    ERR_clear_error();
    return SSL_key_update(tls->ssl, SSL_KEY_UPDATE_NOT_REQUESTED) == 1 ? QULOUD_TLS_DONE : QULOUD_TLS_FAILED;
}

// Appends close_notify to the output.
static inline void quloud_tls_shutdown(quloud_tls *tls) {
    SSL_shutdown(tls->ssl);
    ERR_clear_error();
}

// Linux calls that Swift's Glibc module lacks. Each returns a non-blocking, close-on-exec descriptor, or -1 and errno.

static inline int quloud_tls_eventfd(void) { return eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK); }

extern int quloud_tls_accept4(int socket, void *address, unsigned int *size, int flags) __asm__("accept4");

// Linux gives the EFD_ flags and the SOCK_ flags the values of O_CLOEXEC and O_NONBLOCK.
static inline int quloud_tls_accept(int socket, void *address, unsigned int size) {
    return quloud_tls_accept4(socket, address, &size, EFD_CLOEXEC | EFD_NONBLOCK);
}
