import QuloudConfiguration
import QuloudCore
import QuloudNATS

extension Configuration.Fabric {
    /// Leads to the broker that the running node of `configuration` has of its own.
    mutating func enterBroker(of configuration: Configuration) throws {
        let directory = configuration.directory
        let (own, files) = (configuration.broker, directory.broker)
        guard let text = try? BoundedFile.read(files + "/broker.port", sizeMax: 64),
            let port = UInt16(String(decoding: text, as: UTF8.self).prefix { $0.isNumber })
        else {
            throw Failure(.notFound, "the embedded broker is not running", hint: "start the daemon with `quloud node`")
        }
        broker = .urls(try NATSProvider.ownBroker(configuration, directory: directory, port: port))
        leadsToOwnBroker = true
        user = own.user.isEmpty ? "quloud" : own.user
        passwordFile = own.user.isEmpty ? files + "/broker.password" : own.passwordFile
        if own.isShared, let tls = BrokerIdentity.files(directory).authorityFile {
            (caFile, tlsName) = (tls, FabricKeys.brokerName)
        }
    }
}
