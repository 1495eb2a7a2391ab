import Glibc
import QuloudCore
import QuloudSystem

/// Finds the addresses of a DNS name or an address literal.
enum AddressLookup {
    /// Returns none if the lookup fails, takes too long or is cancelled.
    static func addresses(of name: String, within timeout: Duration) async -> [IPAddress] {
        if let address = literal(name) { return [address] }
        guard !Task.isCancelled else { return [] }
        let answer = Handoff<[IPAddress]>()
        do {
            // getaddrinfo cannot be interrupted. If the caller leaves, the thread ends at the resolver's own timeout.
            try SystemThread.start { answer.give(AddressLookup.blockingAddresses(of: name)) }
        } catch {
            return []
        }
        await withTaskGroup(of: Void.self) { group in
            group.addTask { _ = await answer.value() }
            group.addTask { try? await Task.sleep(for: timeout) }
            await group.next()
            group.cancelAll()
        }
        return answer.current ?? []
    }

    /// In the system's order of preference. Blocks unless `name` is a literal.
    static func blockingAddresses(of name: String) -> [IPAddress] {
        if let address = literal(name) { return [address] }
        guard !name.utf8.contains(0), let resolved = try? SocketAddress.resolve(name, port: nil) else { return [] }
        var addresses: [IPAddress] = []
        for address in resolved {
            if let ip = address.endpoint?.ip, !addresses.contains(ip) { addresses.append(ip) }
        }
        return addresses
    }

    static func literal(_ text: String) -> IPAddress? {
        guard !text.utf8.contains(0) else { return nil }
        var bytes = [UInt8](repeating: 0, count: 16)
        if inet_pton(AF_INET, text, &bytes) == 1 { return IPAddress(bytes: Array(bytes.prefix(4))) }
        guard inet_pton(AF_INET6, text, &bytes) == 1 else { return nil }
        return IPAddress(bytes: bytes)
    }
}
