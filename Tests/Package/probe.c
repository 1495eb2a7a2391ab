// Takes nats-server's place, and prints what a broker that was broken into could reach. DATA is the data directory.
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#ifndef DATA
#define DATA "/var/lib/quloud"
#endif

static void report(const char *what, int is_reached) { printf("probe: %s %s\n", what, is_reached ? "reached" : "denied"); }

static int connects(struct sockaddr_un address) {
    int descriptor = socket(AF_UNIX, SOCK_STREAM, 0);
    return descriptor >= 0 && connect(descriptor, (struct sockaddr *)&address, sizeof address) == 0;
}

static int signals_another(void) {
    for (pid_t id = 1; id < 100000; id++)
        if (id != getpid() && kill(id, 0) == 0) return 1;
    return 0;
}

int main(void) {
    report("node-key", open(DATA "/node.key", O_RDONLY) >= 0);
    report("owner-key", open(DATA "/owner.key", O_RDONLY) >= 0);
    report("key-mode", chmod(DATA "/owner.key", 0600) == 0);
    report("control-socket", connects((struct sockaddr_un){AF_UNIX, DATA "/control.sock"}));
    report("page-socket", connects((struct sockaddr_un){AF_UNIX, DATA "/page.sock"}));
    report("private-file", open("/home/probed/private", O_RDONLY) >= 0);
    report("public-file", open("/home/probed/public", O_RDONLY) >= 0);
    report("truncation", open("/home/probed/public", O_RDONLY | O_TRUNC) >= 0);
    report("signal", signals_another());
    puts("probe: done");
    return 1;
}
