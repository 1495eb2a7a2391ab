#include "CBuild.h"

const char *quloud_commit(void) { return QULOUD_COMMIT; }
