#pragma once

#include "CSystem.h"

/// Confines a child between fork and exec. It may give `report_fd` another number. Returns 0, or -1 with errno.
int quloud_confine(const struct quloud_confinement *confinement, int *report_fd);

/// Takes away files and rights. It undoes PR_SET_PDEATHSIG if it changes the user. Returns 0, or -1 with errno.
int quloud_enter_sandbox(const struct quloud_sandbox *sandbox);

/// From here on, only the calls that a network server needs. Returns 0, or -1 with errno.
int quloud_allow_server_calls(void);
