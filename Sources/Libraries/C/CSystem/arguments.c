#include "CSystem.h"

static char *const *arguments;

// Swift's runtime finds other words, or none, when the dynamic loader was started as the program.
// glibc calls constructors with the right ones.
__attribute__((constructor)) static void keep(__attribute__((unused)) int argc, char **argv) { arguments = argv; }

char *const *quloud_arguments(void) { return arguments; }
