// What the address sanitizer reports of other people's libraries, and of nothing else. Linked into every program that is
// built with it, so that a program that another one starts knows it too.

/// Suppressions go by the names of functions, which the sanitizer asks of this program. QULOUD_SYMBOLIZER is its path.
const char *__asan_default_options(void) { return "external_symbolizer_path=" QULOUD_SYMBOLIZER; }

const char *__asan_default_suppressions(void) {
    // libswiftCore, reading through a key path of several parts: its buffer for one part's value reaches into the next's.
    return "interceptor_via_fun:*KeyPathC16_projectReadOnly*\n"
           // Foundation's Process copies 256 bytes of a shorter directory entry. Only tests use that class.
           "interceptor_via_fun:*findMaximumOpenFromProcSelfFD*\n";
}

const char *__lsan_default_suppressions(void) {
    // FoundationEssentials loses its buffer whenever it reads an empty file. Only tests read files through it.
    return "leak:readBytesFromFile\n"
           // Foundation never frees what it keeps for each thread that has used it.
           "leak:_CFGetTSDCreateIfNeeded\n"
           // A Foundation process and its run loop source keep each other alive. Only tests use that class.
           "leak:10Foundation7ProcessC\n"
           // libfuse never frees the handle of a folder that is still open when the mount ends.
           "leak:libfuse3.so\n"
           // A live object points to its table of weak references with a shifted address. A lost one is reported itself.
           "leak:formWeakReference\n";
}

/// Tests compare what commands print.
const char *__lsan_default_options(void) { return "print_suppressions=0"; }
