#pragma once
#include <archive.h>
#include <archive_entry.h>
#include <locale.h>

/// A locale whose character set is UTF-8, or NULL. Swift cannot import `LC_CTYPE_MASK`.
static inline locale_t quloud_utf8_locale(void) { return newlocale(LC_CTYPE_MASK, "C.UTF-8", (locale_t)0); }
