// Tells the thread sanitizer about the parts of Swift's runtime that it cannot see. Linked into every program that is built
// with it.
//
// A Mutex that nobody waits for is locked and unlocked by instructions in our own code, which the sanitizer watches. When
// two threads meet, libswiftSynchronization goes on, and that was built without it: the kernel hands the lock over, and
// every such hand-over would be reported as a race. These functions stand in front of the library's and say what happened.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdint.h>

#define SWIFT __attribute__((swiftcall))
#define SELF __attribute__((swift_context))

#define LOCK "$s15Synchronization12_MutexHandleV9_lockSlowyys6UInt32VF"
#define UNLOCK "$s15Synchronization12_MutexHandleV11_unlockSlowyyF"

void __tsan_acquire(void *address);
void __tsan_release(void *address);

SWIFT void lock(uint32_t thread, SELF void *mutex) __asm__(LOCK);
SWIFT void unlock(SELF void *mutex) __asm__(UNLOCK);

typedef SWIFT void (*locking)(uint32_t, SELF void *);
typedef SWIFT void (*unlocking)(SELF void *);

SWIFT void lock(uint32_t thread, SELF void *mutex) {
    ((locking)dlsym(RTLD_NEXT, LOCK))(thread, mutex);
    __tsan_acquire(mutex);
}

SWIFT void unlock(SELF void *mutex) {
    __tsan_release(mutex);
    ((unlocking)dlsym(RTLD_NEXT, UNLOCK))(mutex);
}

// Resuming a continuation releases its task, and running the task again acquires it. If the continuation is resumed before
// it is awaited, the runtime goes straight on and acquires nothing, so the value would be reported as a race.
#define ASYNC __attribute__((swiftasynccall))
#define CONTEXT __attribute__((swift_async_context))

struct continuation;
typedef ASYNC void (*step)(CONTEXT struct continuation *);

/// The start of the runtime's ContinuationAsyncContext.
struct continuation {
    void *parent;
    step resume;
};

SWIFT void *swift_task_getCurrent(void);

static _Thread_local step interrupted;

static ASYNC void go_on(CONTEXT struct continuation *continuation) {
    __tsan_acquire(swift_task_getCurrent());
    return interrupted(continuation);
}

/// A task that has to wait resumes through a pointer that was copied earlier, so `go_on` only runs within this call.
ASYNC void swift_continuation_await(struct continuation *continuation) {
    typedef ASYNC void (*awaiting)(struct continuation *);
    static _Thread_local awaiting original;
    if (!original) original = (awaiting)dlsym(RTLD_NEXT, "swift_continuation_await");
    interrupted = continuation->resume;
    continuation->resume = go_on;
    return original(continuation);
}

/// The library's own withCheckedContinuation bypasses the function above. Its caller frees the call's frame before it
/// uses the value.
SWIFT void swift_task_dealloc(void *frame) {
    typedef SWIFT void (*freeing)(void *);
    static _Thread_local freeing original;
    if (!original) original = (freeing)dlsym(RTLD_NEXT, "swift_task_dealloc");
    void *task = swift_task_getCurrent();
    if (task) __tsan_acquire(task);
    original(frame);
}

const char *__tsan_default_suppressions(void) {
    // libnats joins its threads in its own time, and a command does not wait for that when it ends.
    return "thread:natsThread_Create\n"
           // These hand out copies of a collection, and change the storage in place only once they are released. The
           // runtime does the releasing, where the sanitizer cannot see it.
           "race:12PromisedRoomC\n"
           "race:6LatestC7changes\n"
           "race:6LatestC6update\n"
           // Sorting the Set<Int> that UploadLedger.begin returns.
           "race:_copyCollectionToContiguousArrayys0dE0Vy7ElementQzGxSlRzlFShySiG_\n"
           "race:18InMemoryChunkIndexC5packs\n"
           // All empty arrays share one buffer, and Array(unsafeUninitializedCapacity: 0) writes 0 over its count of 0.
           "race:_swiftEmptyArrayStorage\n";
}
