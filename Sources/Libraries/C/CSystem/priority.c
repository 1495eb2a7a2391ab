#define _GNU_SOURCE
#include "CSystem.h"

#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

void quloud_yield(int thread, int nice, int disk) {
    if (nice > 0) setpriority(PRIO_PROCESS, (id_t)thread, nice);
    if (disk > 0) syscall(SYS_ioprio_set, 1 /* one thread */, thread, disk);
}
