import QuloudCore
import Synchronization

/// The logins of a node that its broker has refused. Many parts of a node connect by themselves, so the pause before
/// the next attempt is kept here for all of them.
package final class RefusedLogins: Sendable, Equatable {
    /// What decides whether a server accepts a login.
    private struct Login: Equatable {
        let urls: [String]
        let routes: BrokerRoutes?
        let credentials: NATSSettings.Credentials
    }

    private let time: any TimeSource
    private let known = Mutex<[(login: Login, memory: RefusalMemory<NATSError>)]>([])

    package init(_ time: any TimeSource) { self.time = time }

    package static func == (left: RefusedLogins, right: RefusedLogins) -> Bool { left === right }

    /// Lets the next attempts go at once.
    package func forget() { known.withLock { $0 = [] } }

    func memory(of settings: NATSSettings) -> RefusalMemory<NATSError> {
        let login = Login(urls: settings.urls, routes: settings.routes, credentials: settings.credentials)
        return known.withLock { known in
            if let found = known.first(where: { $0.login == login }) { return found.memory }
            let memory = RefusalMemory<NATSError>(time)
            known.append((login, memory))
            return memory
        }
    }
}

extension NATSSettings {
    /// Runs `connect`, unless a refusal of this login still stands.
    func unlessRefused(_ connect: () throws(NATSError) -> Void) throws(NATSError) {
        let memory = refusals?.memory(of: self)
        if let refusal = memory?.standing() { throw refusal }
        do {
            try connect()
            memory?.note(nil)
        } catch {
            memory?.note(error.kind == .authorizationViolation ? error : nil)
            throw error
        }
    }
}
