import QuloudConfiguration
import QuloudServices

extension Hook {
    package init(_ notify: Configuration.Notify) {
        let rule = TellRule(on: notify.on, after: notify.after, remind: notify.remind) ?? TellRule()
        let way = notify.ways.first ?? ("", "")
        let channel: any MessageChannel =
            switch way.name {
            case "command": CommandChannel(command: way.target)
            case "mail" where !notify.smtp.isEmpty: SMTPChannel(notify)
            case "mail": MailChannel(address: way.target)
            default: WebChannel(.init(rawValue: way.name) ?? .webhook, to: way.target, secretFile: notify.secretFile)
            }
        self.init(
            name: notify.title, rule: rule, heartbeat: way.name == "ping" ? notify.every : nil, channel: channel)
    }
}
