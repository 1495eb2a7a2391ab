import Glibc
import QuloudSystem

/// What a server is started with.
extension BrokerConfig {
    /// Its configuration, and a copy of each certificate and key as they are now.
    func serverFiles(port: UInt16, login: Login, name: String) throws(BrokerError) -> [ServerFile: [UInt8]] {
        let paths: [ServerFile: String?] = [
            .certificate: tls?.certificateFile, .key: tls?.keyFile, .routeCertificate: cluster?.tls.certificateFile,
            .routeKey: cluster?.tls.keyFile, .routeAuthority: cluster?.tls.authorityFile,
        ]
        var contents = [ServerFile.configuration: Array(serverConfiguration(port: port, login: login, name: name).utf8)]
        for case (let file, let path?) in paths {
            do throws(Errno) {
                contents[file] = try FileDescriptor.open(Array(path.utf8), O_RDONLY).readToEnd(sizeMax: 1 << 20)
            } catch {
                throw BrokerError(.badConfiguration, "cannot read \(path): \(error.message)")
            }
        }
        return contents
    }

    /// For Go's collector: chunks come and go, and to give memory back and take it anew costs more than to collect. So it
    /// waits for 40 MiB at least, and then until the process has a third, or 64 MiB, more than what its streams may take.
    var serverEnvironment: [String] {
        ["PATH=/usr/bin:/bin", "GOGC=1000", "GOMEMLIMIT=\(memoryStoreMax + max(memoryStoreMax / 3, 64 << 20))"]
    }
}
