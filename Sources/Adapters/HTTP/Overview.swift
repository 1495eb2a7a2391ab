// An HTTP client on libcurl, for notifications and local model servers.
//
// `WebClient` sends a `WebRequest`.
