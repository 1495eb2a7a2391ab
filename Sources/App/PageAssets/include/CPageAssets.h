#pragma once

/// The text of a script or style sheet of the web UI, by its file name; null for any other name.
const unsigned char *quloud_page_asset(const char *name);
