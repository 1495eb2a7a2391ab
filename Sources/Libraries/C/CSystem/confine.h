#pragma once

#include "CSystem.h"

/// Confines a child between fork and exec. It may give `report_fd` another number. Returns 0, or -1 with errno.
int quloud_confine(const struct quloud_confinement *confinement, int *report_fd);
