extension Configuration {
    /// The models of `quloud vault index` and `ask`.
    package struct Search: Sendable, Equatable {
        package var runtime = ""
        package var modelFile = ""
        package var embeddingModelFile = ""
        package var endpoint = ""
        package var endpointModel = ""
        package var endpointEmbeddingModel = ""
        package var answerTokens = 256
        package var contextTokens = 4096
        package var threads = 0
        package var timeout = Duration.seconds(600)
    }

    /// What the node runs attested jobs with. Without a runtime it is no worker.
    package struct Worker: Sendable, Equatable {
        package var runtime = ""
        package var tpm = "device:/dev/tpmrm0"
        package var endorsementCertificateFile = ""
        package var endorsementPasswordFile = ""
        package var threads = 0
    }

    /// Whose TPMs an owner believes in.
    package struct Attestation: Sendable, Equatable {
        package var caFiles: [String] = []
    }
}
