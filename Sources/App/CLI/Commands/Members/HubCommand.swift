import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud hub`: parses all its actions.
enum HubCommand {
    static let definition = CommandDefinition(
        name: "hub", summary: "run the broker on several machines, move it, or take it over",
        options: [
            Option("cancel"), Option("route-port", value: "PORT"), Option("listen", value: "ADDRESS"), Option("force"),
        ],
        help: """
            Usage: quloud hub status
                   quloud hub offer [ADDRESS] [--route-port PORT]
                   quloud hub offer --cancel
                   quloud hub add NAME...
                   quloud hub remove NAME...
                   quloud hub takeover [ADDRESS] [--listen ADDRESS] [--force]
                   quloud hub follow NAME [ADDRESS] [--force]
                   quloud hub move ADDRESS
                   quloud hub move --cancel

            Manages the machines that run the network's broker. With three hosts on a LAN, any one may fail.

            status      list the hosts. Exits with status 3 if the broker needs attention
            offer       on a member: agree to be a co-host. ADDRESS is where the others reach this machine
                        (default: its LAN address, port 4222)
            add         on the broker host: make these members co-hosts. A cluster has three to five hosts,
                        so name two members the first time
            remove      on the broker host: take co-hosts out of the cluster; they stay members. Of three
                        hosts, one can go only after a fourth was added. A co-host that was recovered with
                        `invite --replace` drops out by itself; offer and add it again
            takeover    on a member: start a new broker, because the broker host is gone for good. The replicas
                        on that host stop counting. ADDRESS is where the others reach this machine
            follow      on each other member: switch to the broker that NAME has started. ADDRESS is needed
                        only if this node has no direct link to NAME
            move        on the broker host: announce the broker's future address. Wait until `quloud friends`
                        shows that every member has it. Then stop this node, copy its data directory and
                        configuration to the new machine, and start it there

            Options:
              --cancel            withdraw the offer, or the announcement of a move
              --route-port PORT   the port on which the other hosts connect (default: 4224)
              --listen ADDRESS    where the new broker listens (default: 0.0.0.0, with the port of ADDRESS)
              --force             take over or follow even though the broker host answers

            To replace a lost broker host with its recovery phrase, use `quloud recover --listen ADDRESS`.

            Examples:
              quloud hub offer
              quloud hub add garden attic
              quloud hub takeover garden.example
              quloud hub follow garden
              quloud hub move attic.example:4222
            """
    ) { arguments throws(UsageError) in
        let action = try arguments.next("ACTION")
        let allowed = [
            "status": [], "offer": ["cancel", "route-port"], "add": [], "remove": [], "takeover": ["listen", "force"],
            "follow": ["force"], "move": ["cancel"],
        ]
        guard let options = allowed[action] else { throw arguments.unknown(action: action) }
        try arguments.refuse(
            ["cancel", "route-port", "listen", "force"].filter { !options.contains($0) }, with: action)
        switch action {
        case "status": return HubStatusCommand()
        case "offer": return try offer(&arguments)
        case "add", "remove":
            let names = try [arguments.next("NAME")] + arguments.words("NAME")
            return ChangeHostsCommand(request: ChangeHostsRequest(names, removes: action == "remove"))
        case "takeover":
            return TakeoverCommand(
                address: try optionalAddress(&arguments), listen: try arguments.setting("listen", for: "broker.listen"),
                isForced: arguments.flag("force"))
        case "follow":
            return FollowCommand(
                name: try arguments.next("NAME"), address: try optionalAddress(&arguments),
                isForced: arguments.flag("force"))
        default:
            let address = arguments.flag("cancel") ? nil : try HostAndPort.broker(arguments.next("ADDRESS"))
            return OperationCommand(MoveHubRequest(to: address?.description), result: { $0.text(.current) })
        }
    }

    private static func optionalAddress(_ arguments: inout Arguments) throws(UsageError) -> HostAndPort? {
        guard let text = try arguments.nextIfAny("ADDRESS") else { return nil }
        return try HostAndPort.broker(text)
    }

    private static func offer(_ arguments: inout Arguments) throws(UsageError) -> OfferHostCommand {
        let withdraws = arguments.flag("cancel")
        let address = withdraws ? nil : try optionalAddress(&arguments)
        let routePort =
            try arguments.number("route-port", in: 1...65535).map { UInt16($0) } ?? CoHostAddress.usualRoutePort
        return OfferHostCommand(
            request: OfferHostRequest(
                host: address?.host, port: address?.port ?? HostAndPort.brokerPort, routePort: routePort,
                withdraws: withdraws))
    }
}

extension HostAndPort {
    /// As people type it: without a port it is the usual one.
    static func broker(_ text: String) throws(UsageError) -> HostAndPort {
        guard let address = HostAndPort(text, defaultPort: brokerPort) else {
            throw UsageError(
                "\"\(text)\" is not a valid address",
                hint: "use HOST or HOST:PORT, such as hub.example or 192.168.1.20:4222")
        }
        return address
    }
}
