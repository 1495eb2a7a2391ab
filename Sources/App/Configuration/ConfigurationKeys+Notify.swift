extension ConfigurationKey {
    /// The keys of a `[[notify]]`.
    package static let notifyKeys: [ConfigurationKey] = [
        .text(
            notify, "name", \.notify.name,
            "A name for this channel. If empty, the name of its type, such as \"mail\".",
            check: ConfigurationCheck.hookName),
        .list(
            notify, "on", \.notify.on,
            """
            What to report: findings of `quloud status` by severity ("attention", "loss", "note"), "recovered" for \
            when they end, and names from docs/reference/events.md, such as "backup_failed" or "backup.finished".
            """,
            check: ConfigurationCheck.tellable),
        .duration(
            notify, "after", \.notify.after, in: .zero...(.seconds(86_400)),
            """
            How long a problem must last before it is reported, and how long it must be gone before its end is \
            reported: 0s to 1d. Data loss is reported immediately.
            """
        ),
        .duration(
            notify, "remind", \.notify.remind, in: .zero...(.seconds(366 * 86_400)),
            """
            The time until the first reminder of an ongoing problem. The interval then doubles, up to eight times this \
            value. 0s disables reminders.
            """
        ),
        .text(
            notify, "command", \.notify.command,
            """
            A shell command to run. It gets the message as JSON on standard input, and as text in QULOUD_TITLE and \
            QULOUD_TEXT.
            """
        ),
        .text(
            notify, "mail", \.notify.mail,
            "One or more email addresses, separated by commas. Mail goes through smtp, or else this machine's sendmail.",
            check: ConfigurationCheck.mailAddress),
        .text(
            notify, "smtp", \.notify.smtp,
            """
            The mail server: "smtp://HOST:587" for STARTTLS, or "smtps://HOST:465". TLS is required, except on this \
            machine without a login, or with smtp_tls = false.
            """,
            check: ConfigurationCheck.smtpServer),
        .flag(
            notify, "smtp_tls", \.notify.smtpTLS,
            "Whether that server must use TLS. Set it to false only for a relay without a login on your own network."),
        .text(notify, "smtp_user", \.notify.smtpUser, "The login at that server. Its password is in secret_file."),
        .text(
            notify, "mail_from", \.notify.mailFrom,
            "The sender for smtp. If empty, smtp_user if that is an address, or else the first recipient.",
            check: ConfigurationCheck.mailAddress),
        .text(
            notify, "webhook", \.notify.webhook,
            """
            A URL to which the node POSTs the message as JSON. If the URL is itself a secret, give the absolute path \
            of a file that contains it, with mode 0600. This also works for ntfy, gotify and ping.
            """,
            check: ConfigurationCheck.webTarget),
        .text(
            notify, "ntfy", \.notify.ntfy, "The URL of an ntfy topic, such as \"https://ntfy.sh/some-secret-topic\".",
            check: ConfigurationCheck.webTarget),
        .text(
            notify, "gotify", \.notify.gotify, "The URL of a Gotify server.", check: ConfigurationCheck.webTarget),
        .text(
            notify, "ping", \.notify.ping,
            """
            A URL that the node pings regularly while all is well, for services such as healthchecks.io that alert you \
            when the pings stop. During a problem that "on" selects, the node pings the URL with /fail appended \
            instead.
            """,
            check: ConfigurationCheck.webTarget),
        .duration(
            notify, "every", \.notify.every, in: .seconds(60)...(.seconds(7 * 86_400)),
            "The interval between pings: 1m to 7d."),
        .path(
            notify, "secret_file", \.notify.secretFile,
            "A file containing the webhook's signing secret, the ntfy or Gotify token, or the SMTP password. Mode 0600."
        ),
    ]

    /// What the example file shows instead of the defaults.
    static let notifyExample: [String: ConfigurationValue] = ["mail": .text("ada@example.org")]

    package static let notify = "notify"
}
