// Preloaded into a node: appends all that it receives over TLS, decrypted, to a file for each connection.
// NOLINTNEXTLINE(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): glibc asks for this name.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

int SSL_read(void *session, void *bytes, int room) {
    int (*real)(void *, void *, int) = (int (*)(void *, void *, int))dlsym(RTLD_NEXT, "SSL_read");
    int count = real(session, bytes, room);
    if (count <= 0) return count;
    char *path = NULL;
    if (asprintf(&path, "/srv/heard/%p", session) < 0) abort();
    int file = open(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0666);
    if (file < 0 || write(file, bytes, (size_t)count) != count) abort();
    close(file);
    free(path);
    return count;
}
