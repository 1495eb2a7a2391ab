// An HTTP client on libcurl, for notifications.
//
// `WebClient` sends a `WebRequest`.
