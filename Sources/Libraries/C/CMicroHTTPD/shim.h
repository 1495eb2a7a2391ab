#pragma once
#include <microhttpd.h>
#include <netinet/in.h>
#include <netinet/tcp.h>

// What to start a server with. Swift cannot call functions with a variable number of arguments.
struct quloud_http {
    int listening;
    unsigned connections;
    // Of silence, after which a connection ends.
    unsigned patience;
    // For the head of a request.
    size_t memory;
    // In PEM; null for no TLS.
    const char *certificate, *key;
    void *context;
    // Returns what the next two get for this request.
    void *(*begin)(void *context, const char *target, struct MHD_Connection *connection);
    MHD_AccessHandlerCallback handle;
    MHD_RequestCompletedCallback completed;
    // Told of each connection before its handshake, and before its socket is closed. It must not block.
    MHD_NotifyConnectionCallback notify;
};

// -1 if the library does not tell.
static inline int quloud_http_socket(struct MHD_Connection *connection) {
    const union MHD_ConnectionInfo *info = MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD);
    return info ? info->connect_fd : -1;
}

static inline struct MHD_Daemon *quloud_http_start(const struct quloud_http *http) {
    struct MHD_OptionItem tls[] = {
        {MHD_OPTION_HTTPS_MEM_CERT, 0, (void *)http->certificate},
        {MHD_OPTION_HTTPS_MEM_KEY, 0, (void *)http->key},
        {MHD_OPTION_HTTPS_PRIORITIES, 0, (void *)"NORMAL:-VERS-ALL:+VERS-TLS1.3:+VERS-TLS1.2"},
        {MHD_OPTION_END, 0, NULL},
    };
    struct MHD_OptionItem none[] = {{MHD_OPTION_END, 0, NULL}};
    unsigned flags = MHD_USE_THREAD_PER_CONNECTION | MHD_USE_INTERNAL_POLLING_THREAD | MHD_USE_POLL | MHD_USE_ITC;
    if (http->certificate) flags |= MHD_USE_TLS;
    // The kernel hands over a connection once its first bytes are there, so that `notify` can look at them.
    int seconds = http->certificate ? 3 : 0;
    setsockopt(http->listening, IPPROTO_TCP, TCP_DEFER_ACCEPT, &seconds, sizeof seconds);
    return MHD_start_daemon(
        flags, 0, NULL, NULL, http->handle, http->context, MHD_OPTION_LISTEN_SOCKET, http->listening,
        MHD_OPTION_CONNECTION_LIMIT, http->connections, MHD_OPTION_CONNECTION_TIMEOUT, http->patience,
        MHD_OPTION_CONNECTION_MEMORY_LIMIT, http->memory, MHD_OPTION_URI_LOG_CALLBACK, http->begin, http->context,
        MHD_OPTION_NOTIFY_COMPLETED, http->completed, http->context, MHD_OPTION_NOTIFY_CONNECTION, http->notify,
        http->context, MHD_OPTION_ARRAY, http->certificate ? tls : none, MHD_OPTION_END);
}

static inline void quloud_http_wait(struct MHD_Connection *connection, unsigned seconds) {
    MHD_set_connection_option(connection, MHD_CONNECTION_OPTION_TIMEOUT, seconds);
}
