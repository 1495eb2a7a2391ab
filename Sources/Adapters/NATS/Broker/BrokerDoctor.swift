import QuloudCore

/// Looks at a broker the way a node will use it and tells what is good and what is not.
package enum BrokerDoctor {
    package enum Level: String, Sendable {
        case good, warning, problem
    }

    package enum Subject: String, Sendable {
        case connection, version, jetStream, payload, permissions, roundTrip
    }

    /// One finding; `hint` says what to do about it and is empty when nothing is to be done.
    package struct Finding: Sendable, Equatable {
        package let subject: Subject
        package let level: Level
        package let text: String
        package let hint: String
    }

    /// The smallest `max_payload` that carries every message.
    package static let payloadMin = 1_000_000

    /// Probes the broker. With `streams` it also checks that each can be inspected, or made where it is missing.
    package static func examine(_ settings: NATSSettings, streams: [StreamConfig] = []) async -> [Finding] {
        let connection: NATSConnection
        do throws(NATSError) {
            connection = try await NATSConnection.connect(settings)
        } catch {
            return [Finding(subject: .connection, level: .problem, text: error.description, hint: error.hint)]
        }
        var findings: [Finding] = []
        if let server = connection.state.server {
            findings.append(version(server.version))
            findings.append(payload(server.maxPayload))
        }
        findings.append(await roundTrip(connection))
        findings += await jetStream(connection, streams)
        await connection.close()
        return findings
    }

    private static func payload(_ bytes: Int) -> Finding {
        guard bytes < payloadMin else {
            return Finding(subject: .payload, level: .good, text: "max_payload is \(bytes) bytes", hint: "")
        }
        return Finding(
            subject: .payload, level: .problem, text: "max_payload is \(bytes) bytes, too small for a chunk",
            hint: "set max_payload to 1MB or more on the server")
    }

    private static func roundTrip(_ connection: NATSConnection) async -> Finding {
        do throws(NATSError) {
            let time = try await connection.flush()
            return Finding(
                subject: .roundTrip, level: time > .seconds(1) ? .warning : .good,
                text: "round trip \(time.milliseconds) ms", hint: "")
        } catch {
            return Finding(subject: .roundTrip, level: .problem, text: error.description, hint: error.hint)
        }
    }

    private static func jetStream(_ connection: NATSConnection, _ streams: [StreamConfig]) async -> [Finding] {
        let jetStream = JetStream(connection)
        var findings: [Finding] = []
        do throws(NATSError) {
            let account = try await jetStream.accountInfo()
            findings.append(
                Finding(
                    subject: .jetStream, level: .good,
                    text:
                        "JetStream is enabled, with \(account.streams) \(account.streams == 1 ? "stream" : "streams")",
                    hint: ""))
        } catch {
            let level: Level = error.kind == .permissionDenied || error.kind == .timeout ? .warning : .problem
            findings.append(Finding(subject: .jetStream, level: level, text: error.description, hint: error.hint))
            guard error.kind != .jetStreamDisabled else { return findings }
        }
        if await jetStream.isOfFirstRelease {
            let failure = FabricError.firstRelease.failure
            return findings + [
                Finding(subject: .version, level: .problem, text: failure.message, hint: failure.hint ?? "")
            ]
        }
        for stream in streams {
            do throws(NATSError) {
                let differences = stream.differences(from: try await jetStream.ensureStream(stream).config)
                let text =
                    differences.isEmpty ? "configured as expected" : "differs in \(differences.joined(separator: ", "))"
                findings.append(
                    Finding(
                        subject: .permissions, level: differences.isEmpty ? .good : .warning,
                        text: "stream \(stream.name): \(text)", hint: ""))
            } catch {
                findings.append(
                    Finding(subject: .permissions, level: .problem, text: error.description, hint: error.hint))
            }
        }
        return findings
    }
}
