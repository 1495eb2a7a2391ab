import QuloudServices

extension ConfigurationKey {
    /// The keys of a `[[notify]]`.
    package static let notifyKeys: [ConfigurationKey] = [
        .text(
            notify, "name", \.notify.name,
            "What to call it. Empty: as the way is called that it takes, such as \"mail\".",
            check: ConfigurationCheck.hookName),
        .list(
            notify, "on", \.notify.on,
            """
            What is told: "attention", "loss" and "note" for what \"quloud status\" finds, "recovered" for its end, and names from \
            docs/reference/events.md, such as "backup_failed" or "backup.finished".
            """, check: ConfigurationCheck.tellable),
        .duration(
            notify, "after", \.notify.after, in: .zero...(.seconds(86_400)),
            "How long something has to last, or to be over, before a word is said of it: 0s to 1d. A loss is told at once."
        ),
        .duration(
            notify, "remind", \.notify.remind, in: .zero...(.seconds(366 * 86_400)),
            "When what lasts is told again; then after twice as long each time, up to eight times. 0s: never."),
        .text(
            notify, "command", \.notify.command,
            "A shell command that finds the message as JSON on standard input, and its text in QULOUD_TITLE and QULOUD_TEXT."
        ),
        .text(
            notify, "mail", \.notify.mail, "An address that gets a mail, by the sendmail of this machine.",
            check: ConfigurationCheck.mailAddress),
        .text(
            notify, "webhook", \.notify.webhook,
            """
            An address that gets the message as JSON by POST. Here and below: where the address is a secret itself, the absolute path of a file \
            that holds it, mode 0600.
            """, check: ConfigurationCheck.webTarget),
        .text(
            notify, "ntfy", \.notify.ntfy, "A topic of an ntfy server, such as \"https://ntfy.sh/some-secret-topic\".",
            check: ConfigurationCheck.webTarget),
        .text(
            notify, "gotify", \.notify.gotify, "The address of a Gotify server.", check: ConfigurationCheck.webTarget),
        .text(
            notify, "ping", \.notify.ping,
            """
            An address that is asked for again and again while all is well, as healthchecks.io and its like want it: they tell you when it \
            stays away. While something of "on" lasts, its /fail is asked for instead.
            """, check: ConfigurationCheck.webTarget),
        .duration(
            notify, "every", \.notify.every, in: .seconds(60)...(.seconds(7 * 86_400)),
            "How often ping does it: 1m to 7d."),
        .path(
            notify, "secret_file", \.notify.secretFile,
            "A file that holds what a webhook is signed with, or the token for ntfy or Gotify. Mode 0600."),
    ]

    /// What the example file shows instead of the defaults.
    static let notifyExample: [String: ConfigurationValue] = ["mail": .text("ada@example.org")]

    static let notify = "notify"
}
