extension ConfigurationKey {
    static let searchKeys: [ConfigurationKey] = [
        .path(
            "search", "runtime", \.search.runtime,
            "The folder with llama.cpp, which has llama-completion and llama-server, directly or in bin."),
        .path(
            "search", "model_file", \.search.modelFile,
            "A GGUF language model that writes answers. Without a model, `quloud vault ask` prints the passages."),
        .path(
            "search", "embedding_model_file", \.search.embeddingModelFile,
            "A GGUF embedding model, for searching by meaning. Without one, the search is by keyword."),
        .text(
            "search", "endpoint", \.search.endpoint,
            """
            The URL of a model server on this machine with OpenAI's routes, such as "http://127.0.0.1:11434" for \
            Ollama. It gets your passages, and runs outside Quloud's sandbox.
            """, check: ConfigurationCheck.localEndpoint),
        .text(
            "search", "endpoint_model", \.search.endpointModel, "The endpoint's language model, instead of model_file."),
        .text(
            "search", "endpoint_embedding_model", \.search.endpointEmbeddingModel,
            "The endpoint's embedding model, instead of embedding_model_file."),
        .number(
            "search", "answer_tokens", \.search.answerTokens, in: 1...4096,
            "The longest answer, in tokens: 1 to 4096."),
        .number(
            "search", "context_tokens", \.search.contextTokens, in: 512...131_072,
            "The tokens that passages, question and answer may take together: 512 to 131072."),
        .number(
            "search", "threads", \.search.threads, in: 0...1024, "The threads that llama.cpp uses. 0 lets it choose."),
        .duration(
            "search", "timeout", \.search.timeout, in: .seconds(1)...(.seconds(86_400)),
            "How long a model may take for one answer, or for one batch of embeddings: 1s to 1d."),
    ]

    static let workerKeys: [ConfigurationKey] = [
        .path(
            "worker", "runtime", \.worker.runtime,
            "The folder with llama.cpp. Setting it makes this node a worker. Owners approve the digest of all that is in it."
        ),
        .text(
            "worker", "tpm", \.worker.tpm,
            "How tpm2-tools reach the TPM, as for their option --tcti. For a software TPM: \"swtpm:path=SOCKET\".",
            check: { $0.isEmpty || $0 == "none" ? "names no TPM; use a value such as \"device:/dev/tpmrm0\"" : nil }),
        .path(
            "worker", "endorsement_certificate_file", \.worker.endorsementCertificateFile,
            "The certificate of the TPM's RSA endorsement key, in PEM or DER, for a TPM that does not store it."),
        .path(
            "worker", "endorsement_password_file", \.worker.endorsementPasswordFile,
            "A file with the password of the TPM's endorsement hierarchy, if it has one."),
        .number(
            "worker", "threads", \.worker.threads, in: 0...1024, "The threads that llama.cpp uses. 0 lets it choose."),
        .paths(
            "attestation", "ca_files", \.attestation.caFiles,
            "PEM files with the root and intermediate certificates of the TPM makers whom `quloud worker approve` trusts."
        ),
    ]
}

extension ConfigurationCheck {
    /// Passages must not leave the machine.
    fileprivate static func localEndpoint(_ text: String) -> String? {
        guard !text.isEmpty else { return nil }
        let authority = text.split(separator: "/", omittingEmptySubsequences: false).dropFirst(2).first ?? ""
        let isLocal = !authority.contains("@") && HostAndPort(String(authority), defaultPort: 80)?.isLoopback == true
        return isWebAddress(text) && isLocal
            ? nil : "is not a URL on this machine; use a value such as \"http://127.0.0.1:11434\""
    }
}

extension ConfigurationRules {
    static func models(_ configuration: Configuration) -> [(key: String, message: String)] {
        let search = configuration.search
        var complaints: [(key: String, message: String)] = []
        func complain(_ key: String, _ message: String) {
            complaints.append(("search.\(key)", "[search] \(key): \(message)"))
        }
        for (name, file, served) in [
            ("model", search.modelFile, search.endpointModel),
            ("embedding_model", search.embeddingModelFile, search.endpointEmbeddingModel),
        ] {
            if !file.isEmpty, search.runtime.isEmpty { complain("\(name)_file", "requires [search] runtime") }
            if !served.isEmpty, search.endpoint.isEmpty { complain("endpoint_\(name)", "requires [search] endpoint") }
            if !file.isEmpty, !served.isEmpty { complain("endpoint_\(name)", "cannot be combined with \(name)_file") }
        }
        if !configuration.worker.runtime.isEmpty, !configuration.owner.enabled {
            complaints.append(
                ("worker.runtime", "[worker] runtime: requires [owner] enabled = true, for the worker's contact card"))
        }
        return complaints
    }
}
