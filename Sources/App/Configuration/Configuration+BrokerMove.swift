import QuloudCore

extension Configuration {
    /// Members keep dialling the address that they joined at, and only their own status would show that it fails.
    package func brokerMoveWarning(since before: Configuration) -> String? {
        guard before.fabric.broker == .embedded, fabric.broker == .embedded,
            let old = HostAndPort(before.broker.listen, allowingPortZero: true), !old.isLoopback,
            let new = HostAndPort(broker.listen, allowingPortZero: true)
        else { return nil }
        let keepsHost = [old.host, "0.0.0.0", "::"].contains(new.host)
        guard new.port != old.port || !keepsHost else { return nil }
        return "members may no longer reach the broker, because they still use its old address; in that case, set "
            + "broker.listen back to \(before.broker.listen), and announce the new address first with `quloud hub move`"
    }
}
