// An HTTP client on libcurl, for notifications.
