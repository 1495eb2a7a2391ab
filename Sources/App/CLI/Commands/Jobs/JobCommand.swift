import QuloudCore
import QuloudJobs
import QuloudServices

/// `quloud job`: answers from a vault for people who do not get its key.
enum JobCommand {
    private static let homes = [
        "model": ["allow"], "nobody": ["allow"], "tokens": ["allow"], "context": ["allow"], "passages": ["allow"],
        "timeout": ["allow"], "memory": ["allow"], "worker": ["allow", "run"], "of": ["run"], "proof": ["run"],
        "hide": ["run"], "resume": ["run"], "patience": ["run"], "owner": ["verify"], "rerun": ["verify"],
    ]

    static let definition = CommandDefinition(
        name: "job", summary: "let others ask a vault questions without getting its key",
        options: [
            Option("model", value: "FILE", isRaw: true), Option("worker", value: "NAME", isRepeatable: true),
            Option("nobody"),
            Option("tokens", value: "N"), Option("context", value: "N"), Option("passages", value: "N"),
            Option("timeout", value: "TIME"), Option("memory", value: "SIZE"),
            Option("of", value: "OWNER", isRaw: true),
            Option("proof", value: "FILE", isRaw: true), Option("hide", value: "PART", isRepeatable: true),
            Option("resume", value: "ID"), Option("patience", value: "TIME"),
            Option("owner", value: "CARD", isRaw: true),
            Option("rerun"),
        ],
        help: """
            Usage: quloud job allow VAULT [--model FILE] [--worker NAME]... [--nobody]
                   quloud job list
                   quloud job run VAULT QUESTION [--proof FILE] [--hide PART]... [--of OWNER]
                   quloud job run --resume ID [--proof FILE]
                   quloud job verify FILE [--owner CARD] [--rerun]

            An approved worker (see `quloud help worker`) gets the vault's key from its trustees, runs a
            language model on the passages that match the question, and returns the answer with a proof. The
            proof shows an attested boot of the worker. It does not show that the answer is right.

            For the owner:
              allow       set the vault's policy: the workers, the model and its limits. What you leave out
                          stays as it was. Then run `quloud vault entitle VAULT CARD --jobs-only`
              list        list the jobs for which trustees released a key; -v adds the files that were used

            For others:
              run         ask a question. The answer is printed only after its proof has been verified
              verify      check a proof, offline and on any machine

            Options:
              --model FILE        allow: a GGUF model that is backed up in the vault. It is pinned by its hash
              --worker NAME       allow: an approved worker; repeat it for up to 8. run: ask only this worker
              --nobody            allow: remove all workers
              --tokens N          allow: the longest answer, in tokens (default: 256)
              --context N         allow: tokens for passages, question and answer together (default: 4096)
              --passages N        allow: how many passages the model gets (default: 4)
              --timeout TIME      allow: the model's time limit (default: 5min)
              --memory SIZE       allow: the model's address space (default: 16GiB)
              --of OWNER          run: the vault's owner, as a name or a file with the owner's contact card
              --proof FILE        run: write the proof to this new file
              --hide PART         run: leave "question" or "answer" out of the proof
              --resume ID         run: wait again for a job whose command was interrupted
              --patience TIME     run: how long a worker may be silent before the next is asked (default: 1min)
              --owner CARD        verify: require that the owner of this contact card signed the policy
              --rerun             verify: repeat the inference here. Needs the vault's key and [search] runtime

            Examples:
              quloud job allow papers --model ~/models/small.gguf --worker work
              quloud job run papers "When does the lease end?" --proof lease.proof
              quloud job verify lease.proof --owner ada.card
            """
    ) { arguments throws(UsageError) in
        let action = try arguments.next("ACTION")
        try arguments.require(homes, for: action)
        switch action {
        case "allow": return try allow(&arguments)
        case "list": return JobListCommand()
        case "run": return try run(&arguments)
        case "verify":
            return VerifyJobCommand(
                file: try arguments.nextPath("FILE"), owner: arguments.values("owner").first,
                reruns: arguments.flag("rerun"))
        default: throw arguments.unknown(action: action)
        }
    }

    private static func allow(_ arguments: inout Arguments) throws(UsageError) -> any Command {
        var request = AllowJobsRequest(try arguments.next("VAULT"))
        if arguments.flag("nobody") { try arguments.refuse(["worker"], with: "allow --nobody") }
        if arguments.flag("nobody") || arguments.flag("worker") {
            request.workers = arguments.values("worker").map(\.text)
        }
        request.model = arguments.values("model").first
        request.answerTokens = try arguments.number("tokens", in: JobParameters.answerRange)
        request.contextTokens = try arguments.number("context", in: JobParameters.contextRange)
        request.passages = try arguments.number("passages", in: JobParameters.passageRange)
        request.seconds = try arguments.duration(
            "timeout", in: .seconds(1)...(.seconds(JobParameters.secondsRange.upperBound))
        )
        .map { Int($0.components.seconds) }
        if let text = arguments.value("memory") {
            guard let bytes = try? ByteSize.read(text), JobParameters.memoryRange.contains(bytes) else {
                throw UsageError(
                    "--memory: \"\(text)\" is not a size from 256MiB to 1TiB", hint: "use a size such as 16GiB")
            }
            request.memoryBytes = bytes
        }
        return AllowJobsCommand(request: request)
    }

    private static func run(_ arguments: inout Arguments) throws(UsageError) -> any Command {
        let hidden = Set(arguments.values("hide").map { $0.text.lowercased() })
        guard hidden.isSubset(of: ["question", "answer"]), hidden.isEmpty || arguments.flag("proof") else {
            throw UsageError("--hide takes \"question\" or \"answer\", and needs --proof", hint: arguments.helpHint)
        }
        guard arguments.values("worker").count <= 1 else {
            throw UsageError("job run takes --worker only once", hint: arguments.helpHint)
        }
        var request: RunJobRequest
        if let id = arguments.value("resume") {
            try arguments.refuse(["of"], with: "run --resume")
            request = RunJobRequest(.resume(id))
        } else {
            let vault = try arguments.next("VAULT")
            request = RunJobRequest(.ask(try arguments.phrase("QUESTION"), vault: vault, owner: nil))
        }
        request.worker = arguments.value("worker")
        if let patience = try arguments.duration("patience", in: .seconds(1)...(.seconds(3600))) {
            request.patienceSeconds = Int(patience.components.seconds)
        }
        return RunJobCommand(
            request: request, owner: arguments.values("of").first, file: arguments.values("proof").first, hidden: hidden
        )
    }
}
