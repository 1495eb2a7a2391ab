// An HTTP client on libcurl, for notifications and local model servers.
//
// `WebClient` sends a `WebRequest`, and `MailClient` a `MailEnvelope` over SMTP.
