#pragma once
#include <curl/curl.h>

// Swift cannot call functions with a variable number of arguments: one for each kind of value.
static inline CURLcode quloud_curl_number(CURL *handle, CURLoption option, long value) {
    return (curl_easy_setopt)(handle, option, value);
}
static inline CURLcode quloud_curl_text(CURL *handle, CURLoption option, const char *value) {
    return (curl_easy_setopt)(handle, option, value);
}
static inline CURLcode quloud_curl_pointer(CURL *handle, CURLoption option, void *value) {
    return (curl_easy_setopt)(handle, option, value);
}
static inline CURLcode quloud_curl_on_data(CURL *handle, size_t (*body)(char *, size_t, size_t, void *)) {
    return (curl_easy_setopt)(handle, CURLOPT_WRITEFUNCTION, body);
}
static inline CURLcode quloud_curl_on_upload(CURL *handle, size_t (*body)(char *, size_t, size_t, void *)) {
    return (curl_easy_setopt)(handle, CURLOPT_READFUNCTION, body);
}
static inline CURLcode quloud_curl_on_progress(CURL *handle, int (*body)(void *, curl_off_t, curl_off_t, curl_off_t, curl_off_t)) {
    return (curl_easy_setopt)(handle, CURLOPT_XFERINFOFUNCTION, body);
}
static inline long quloud_curl_status(CURL *handle) {
    long status = 0;
    curl_easy_getinfo(handle, CURLINFO_RESPONSE_CODE, &status);
    return status;
}
