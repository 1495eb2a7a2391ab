#include "CSystem.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>

typedef union {
    char bytes[CMSG_SPACE(quloud_packet_descriptors * sizeof(int))];
    struct cmsghdr header;
} control;

long quloud_send_packet(int socket, const void *bytes, size_t size, const int *descriptors, int count) {
    if (count > quloud_packet_descriptors) {
        errno = EMFILE;
        return -1;
    }
    control rights = {0};
    struct msghdr message = {.msg_iov = &(struct iovec){(void *)bytes, size}, .msg_iovlen = 1};
    if (count > 0) {
        message.msg_control = &rights;
        message.msg_controllen = CMSG_SPACE(count * sizeof(int));
        rights.header.cmsg_len = CMSG_LEN(count * sizeof(int));
        rights.header.cmsg_level = SOL_SOCKET;
        rights.header.cmsg_type = SCM_RIGHTS;
        memcpy(rights.bytes + CMSG_LEN(0), descriptors, count * sizeof(int));
    }
    return sendmsg(socket, &message, MSG_NOSIGNAL);
}

long quloud_receive_packet(int socket, void *bytes, size_t size, int *descriptors, int *count) {
    control rights = {0};
    struct msghdr message = {.msg_iov = &(struct iovec){bytes, size},
                             .msg_iovlen = 1,
                             .msg_control = &rights,
                             .msg_controllen = CMSG_LEN(quloud_packet_descriptors * sizeof(int))};
    long received = recvmsg(socket, &message, MSG_CMSG_CLOEXEC | MSG_TRUNC);
    *count = 0;
    if (received >= 0 && rights.header.cmsg_level == SOL_SOCKET && rights.header.cmsg_type == SCM_RIGHTS) {
        *count = (int)((rights.header.cmsg_len - CMSG_LEN(0)) / sizeof(int));
        memcpy(descriptors, rights.bytes + CMSG_LEN(0), *count * sizeof(int));
    }
    return received;
}
