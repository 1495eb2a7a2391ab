// Plain C types only: a system header included here would have its types belong to this module in Swift's eyes.
#pragma once
#include "CSystemFiles.h"

/// All that a network server may reach. Its program is its descriptor 3.
struct quloud_sandbox {
    /// Its working directory, which it may read.
    const char *folder;
    /// It may change what is below this folder.
    const char *writable;
    /// Files and folders that it may read and run, if they exist; NULL after the last.
    const char *const *readable;
    /// Its user and group; 0 leaves them as they are.
    unsigned int user;
    /// It keeps CAP_NET_BIND_SERVICE, if its parent has that.
    int binds_low_ports;
    int uses_landlock, uses_seccomp;
};

/// 1 if the kernel has a version of Landlock that lets a server move its files between folders.
int quloud_has_landlock(void);
int quloud_has_seccomp(void);

/// What a child gets and loses, besides its ambient capabilities and the means to gain privileges.
struct quloud_confinement {
    /// They become its descriptors 3, 4 and so on.
    const int *descriptors;
    int descriptor_count;
    int error_fd;
    int denies_sockets;
    /// Its address space and the size of the files that it writes, in bytes; 0 for no limit.
    long long memory_max, file_max;
    /// May be NULL.
    const struct quloud_sandbox *sandbox;
};

/// Starts `path` as a child that dies with its parent.
///
/// The child gets SIGKILL when the *thread* that called this ends, so call it from a thread that lives as long as the
/// child should. It leads its own process group, starts with an empty signal mask and default signal handlers, reads
/// from `input_fd`, or from /dev/null where that is negative, and writes standard output and error to `output_fd`. No other descriptor is passed on.
///
/// `confinement` may be NULL.
///
/// Returns the process id, or a negative errno (also when the program could not be executed).
int quloud_spawn(const char *path, char *const argv[], char *const envp[], int input_fd, int output_fd,
                 const struct quloud_confinement *confinement);

/// Lets others go first at the processor, as setpriority(2) has it, and at the disk, as ioprio_set(2) has it; 0 leaves either as it is.
void quloud_yield(int thread, int nice, int disk);

/// An anonymous file in memory, closed at exec. Returns its descriptor, or a negative errno.
int quloud_memory_file(void);

/// Makes such a file unchangeable. Returns 0, or -1 with errno.
int quloud_seal(int descriptor);

/// The words that this process was started with; NULL after the last.
char *const *quloud_arguments(void);

enum { quloud_packet_descriptors = 4 };
/// Sends one packet over a Unix socket, with descriptors. Returns as sendmsg(2) does.
long quloud_send_packet(int socket, const void *bytes, size_t size, const int *descriptors, int count);
/// `descriptors` has room for `quloud_packet_descriptors`. Returns the packet's full size, or as recvmsg(2) does.
long quloud_receive_packet(int socket, void *bytes, size_t size, int *descriptors, int *count);

/// Starts the program `path` in this process, as the user `name`, with root's rights to read and restore everybody's files.
/// Returns only when it fails: an errno, and the process is to end then.
int quloud_begin_anew_as(unsigned int user, unsigned int group, const char *name, const char *path,
                         char *const argv[]);
/// 1 in a process that the above began.
int quloud_has_rights_of_root(void);
/// In a child, before it starts a program of others: that program may read everything, as the node's commands always can, and no more.
void quloud_leave_rights_of_root(void);
