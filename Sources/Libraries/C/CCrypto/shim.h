#pragma once
#include <openssl/core_names.h>
#include <openssl/crypto.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/params.h>
#include <openssl/pem.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>

// A MAC context with HMAC and SHA-256 chosen but no key, to be duplicated: choosing an algorithm by name is the slow
// part. NULL when libcrypto cannot allocate.
static inline EVP_MAC_CTX *quloud_hmac_sha256_template(void) {
    EVP_MAC *mac = EVP_MAC_fetch(NULL, "HMAC", NULL);
    if (mac == NULL) return NULL;
    EVP_MAC_CTX *context = EVP_MAC_CTX_new(mac);
    EVP_MAC_free(mac);
    if (context == NULL) return NULL;
    char digest[] = "SHA256";
    OSSL_PARAM parameters[] = {
        OSSL_PARAM_construct_utf8_string(OSSL_MAC_PARAM_DIGEST, digest, 0),
        OSSL_PARAM_construct_end(),
    };
    if (EVP_MAC_CTX_set_params(context, parameters) != 1) {
        EVP_MAC_CTX_free(context);
        return NULL;
    }
    return context;
}

static inline EVP_PKEY *quloud_ed25519(const unsigned char *seed) {
    return EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, NULL, seed, 32);
}

// Writes the private key of an Ed25519 seed in PEM. 1 on success.
static inline int quloud_write_key(BIO *out, const unsigned char *seed) {
    EVP_PKEY *key = quloud_ed25519(seed);
    int done = key != NULL && PEM_write_bio_PrivateKey(out, key, NULL, NULL, 0, NULL, NULL) == 1;
    EVP_PKEY_free(key);
    return done;
}

static inline int quloud_extend(X509 *certificate, X509V3_CTX *context, int kind, const char *value) {
    X509_EXTENSION *extension = X509V3_EXT_conf_nid(NULL, context, kind, value);
    int done = extension != NULL && X509_add_ext(certificate, extension, -1) == 1;
    X509_EXTENSION_free(extension);
    return done;
}

// SHA-1 of a public key, as RFC 5280 (4.2.1.2) names keys: clients that check strictly want it, and nothing rests on it.
static inline ASN1_OCTET_STRING *quloud_key_id(const EVP_PKEY *key) {
    unsigned char bytes[32], digest[20];
    size_t count = sizeof bytes;
    ASN1_OCTET_STRING *id = ASN1_OCTET_STRING_new();
    if (id != NULL && EVP_PKEY_get_raw_public_key(key, bytes, &count) == 1 &&
        EVP_Digest(bytes, count, digest, NULL, EVP_sha1(), NULL) == 1 &&
        ASN1_OCTET_STRING_set(id, digest, sizeof digest) == 1)
        return id;
    ASN1_OCTET_STRING_free(id);
    return NULL;
}

static inline int quloud_name_keys(X509 *certificate, const EVP_PKEY *key, const EVP_PKEY *signer) {
    ASN1_OCTET_STRING *subject = quloud_key_id(key);
    AUTHORITY_KEYID *authority = AUTHORITY_KEYID_new();
    if (authority != NULL) authority->keyid = quloud_key_id(signer);
    int done = subject != NULL && authority != NULL && authority->keyid != NULL &&
               X509_add1_ext_i2d(certificate, NID_subject_key_identifier, subject, 0, 0) == 1 &&
               X509_add1_ext_i2d(certificate, NID_authority_key_identifier, authority, 0, 0) == 1;
    ASN1_OCTET_STRING_free(subject);
    AUTHORITY_KEYID_free(authority);
    return done;
}

static inline int quloud_set_name(X509_NAME *name, const char *text) {
    return X509_NAME_add_entry_by_txt(name, "CN", MBSTRING_UTF8, (const unsigned char *)text, -1, -1, 0);
}

// Writes a certificate in PEM for the Ed25519 key of `seed`, signed by that of `issuer_seed`; where the two are the same, that of an
// authority. Times are seconds since 1970. The same arguments make the same bytes. 1 on success.
// `peer_names`, unless NULL, is a list such as "DNS:nas,IP:10.0.0.2" for a server that also connects to its peers.
static inline int quloud_write_certificate(BIO *out, const unsigned char *seed, const char *name,
                                           const unsigned char *issuer_seed, const char *issuer, long serial,
                                           long long begin, long long end, const char *peer_names) {
    int is_authority = seed == issuer_seed;
    X509 *certificate = X509_new();
    EVP_PKEY *key = quloud_ed25519(seed), *signer = quloud_ed25519(issuer_seed);
    X509V3_CTX context;
    X509V3_set_ctx(&context, certificate, certificate, NULL, NULL, 0);
    int done = certificate != NULL && key != NULL && signer != NULL && X509_set_version(certificate, 2) == 1 &&
               ASN1_INTEGER_set(X509_get_serialNumber(certificate), serial) == 1 &&
               ASN1_TIME_set(X509_getm_notBefore(certificate), begin) != NULL &&
               ASN1_TIME_set(X509_getm_notAfter(certificate), end) != NULL &&
               quloud_set_name(X509_get_subject_name(certificate), name) == 1 &&
               quloud_set_name(X509_get_issuer_name(certificate), issuer) == 1 &&
               X509_set_pubkey(certificate, key) == 1 && quloud_name_keys(certificate, key, signer);
    if (done && is_authority)
        done = quloud_extend(certificate, &context, NID_basic_constraints, "critical,CA:TRUE,pathlen:0") &&
               quloud_extend(certificate, &context, NID_key_usage, "critical,keyCertSign");
    if (done && !is_authority) {
        char alternative[256];
        BIO_snprintf(alternative, sizeof alternative, "DNS:%s", name);
        done = quloud_extend(certificate, &context, NID_basic_constraints, "critical,CA:FALSE") &&
               quloud_extend(certificate, &context, NID_key_usage, "critical,digitalSignature") &&
               quloud_extend(certificate, &context, NID_ext_key_usage,
                             peer_names != NULL ? "serverAuth,clientAuth" : "serverAuth") &&
               quloud_extend(certificate, &context, NID_subject_alt_name, peer_names != NULL ? peer_names : alternative);
    }
    done = done && X509_sign(certificate, signer, NULL) > 0 && PEM_write_bio_X509(out, certificate) == 1;
    EVP_PKEY_free(key);
    EVP_PKEY_free(signer);
    X509_free(certificate);
    return done;
}

// Makes a P-256 key, since browsers take no Ed25519, and writes it and its self-signed certificate in PEM.
// `alternatives` is a list such as "DNS:nas,IP:10.0.0.2". 1 on success.
static inline int quloud_write_self_signed(BIO *out, BIO *key_out, const char *name, const char *alternatives,
                                           long serial, long long begin, long long end) {
    X509 *certificate = X509_new();
    EVP_PKEY *key = EVP_PKEY_Q_keygen(NULL, NULL, "EC", "P-256");
    X509V3_CTX context;
    X509V3_set_ctx(&context, certificate, certificate, NULL, NULL, 0);
    int done = certificate != NULL && key != NULL && X509_set_version(certificate, 2) == 1 &&
               ASN1_INTEGER_set(X509_get_serialNumber(certificate), serial) == 1 &&
               ASN1_TIME_set(X509_getm_notBefore(certificate), begin) != NULL &&
               ASN1_TIME_set(X509_getm_notAfter(certificate), end) != NULL &&
               quloud_set_name(X509_get_subject_name(certificate), name) == 1 &&
               quloud_set_name(X509_get_issuer_name(certificate), name) == 1 && X509_set_pubkey(certificate, key) == 1 &&
               quloud_extend(certificate, &context, NID_basic_constraints, "critical,CA:FALSE") &&
               quloud_extend(certificate, &context, NID_ext_key_usage, "serverAuth") &&
               quloud_extend(certificate, &context, NID_subject_alt_name, alternatives) &&
               X509_sign(certificate, key, EVP_sha256()) > 0 && PEM_write_bio_X509(out, certificate) == 1 &&
               PEM_write_bio_PrivateKey(key_out, key, NULL, NULL, 0, NULL, NULL) == 1;
    EVP_PKEY_free(key);
    X509_free(certificate);
    return done;
}

// Whether `signature` (r and s) is that of the 32 bytes of `digest` under the P-256 point `point` (x and y). 1 if so.
static inline int quloud_p256_verify(const unsigned char *signature, const unsigned char *digest,
                                     const unsigned char *point) {
    unsigned char encoded[65] = {4}, *der = NULL;
    for (int index = 0; index < 64; index++) encoded[index + 1] = point[index];
    char group[] = "P-256";
    OSSL_PARAM parameters[] = {
        OSSL_PARAM_construct_utf8_string(OSSL_PKEY_PARAM_GROUP_NAME, group, 0),
        OSSL_PARAM_construct_octet_string(OSSL_PKEY_PARAM_PUB_KEY, encoded, sizeof encoded),
        OSSL_PARAM_construct_end(),
    };
    EVP_PKEY *key = NULL;
    EVP_PKEY_CTX *making = EVP_PKEY_CTX_new_from_name(NULL, "EC", NULL), *checking = NULL;
    ECDSA_SIG *pair = ECDSA_SIG_new();
    BIGNUM *r = BN_bin2bn(signature, 32, NULL), *s = BN_bin2bn(signature + 32, 32, NULL);
    int size = 0, is_taken = pair != NULL && r != NULL && s != NULL && ECDSA_SIG_set0(pair, r, s) == 1;
    int holds = is_taken && (size = i2d_ECDSA_SIG(pair, &der)) > 0 && making != NULL &&
                EVP_PKEY_fromdata_init(making) == 1 &&
                EVP_PKEY_fromdata(making, &key, EVP_PKEY_PUBLIC_KEY, parameters) == 1 &&
                (checking = EVP_PKEY_CTX_new(key, NULL)) != NULL && EVP_PKEY_verify_init(checking) == 1 &&
                EVP_PKEY_verify(checking, der, (size_t)size, digest, 32) == 1;
    if (!is_taken) {
        BN_free(r);
        BN_free(s);
    }
    OPENSSL_free(der);
    ECDSA_SIG_free(pair);
    EVP_PKEY_CTX_free(checking);
    EVP_PKEY_CTX_free(making);
    EVP_PKEY_free(key);
    ERR_clear_error();
    return holds;
}
