import QuloudCore
import QuloudS3
import Testing

@Suite struct RemoteInputTests {
    private static let sftp = "[box]\ntype = sftp\nhost = nas.example\nkey_file = ~/key\nknown_hosts_file = hosts\n"

    private func settings(_ text: String, of remote: String = "box") throws(Failure) -> RemoteSettings {
        try RemoteSettings(remote, in: Array(text.utf8), from: "rclone.conf") { Array("content of \($0)".utf8) }
    }

    @Test func addresses() {
        #expect(RemoteAddress("rclone:my box:/srv/a:b/")?.description == "rclone:my box:/srv/a:b")
        #expect(RemoteAddress("rclone:box:")?.path == "" && RemoteAddress("rclone:box:/")?.path == "/")
        for wrong in [
            "box:a", "rclone:box", "rclone::sftp:a", "rclone:box,ssh=x:a", "rclone:/a:b", "rclone:box:a\n[b]",
        ] {
            #expect(RemoteAddress(wrong) == nil, "\(wrong)")
        }
    }

    @Test func theCopyHasTheRemoteThoseItWrapsAndTheirFiles() throws {
        let text =
            Self.sftp + "md5sum_command = md5sum\n[other]\ntype = b2\nkey = unrelated\n[b b]\ntype = drive\n"
            + "[top]\ntype = crypt\nremote = both:x\n[both]\ntype = union\nupstreams = box:a \"b b:c d\" top:\n"
        let taken = try settings(text, of: "top")
        let copy = String(decoding: taken.bytes, as: UTF8.self)
        #expect(copy.split(separator: "\n").filter { $0.first == "[" } == ["[b b]", "[both]", "[box]", "[top]"])
        #expect(copy.contains("key_file = base64:Y29udGVudCBvZiB+L2tleQ==") && !copy.contains("md5sum"))
        #expect(try RemoteSettings("top", copy: taken.bytes, from: "copy") == taken)
        #expect(taken.servers == ["nas.example"])
    }

    @Test(arguments: [
        (sftp + "ssh = ssh nas", "names a command"), (sftp + "server_command = sudo sftp", "names a command"),
        ("[box]\ntype = webdav\nbearer_token_command = oidc", "names a command"),
        (sftp + "global.metadata_mapper = x", "not an option"), (sftp + "key_use_agent = true", "your session"),
        ("[box]\ntype = sftp\npass = x", "no known_hosts_file"),
        ("[box]\ntype = sftp\npass = x\nknown_hosts_file = none", "no known_hosts_file"),
        ("[box]\ntype = sftp\nknown_hosts_file = x", "ssh-agent"), ("[box]\ntype = local", "folder of this machine"),
        ("[box]\ntype = alias\nremote = /mnt/a", "REMOTE:PATH"), ("[box]\ntype = memory", "before a server"),
        ("[box]\ntype = alias\nremote = :sftp,ssh=x:a", "REMOTE:PATH"), ("[box]\ntype = `local`", "no valid type"),
        ("[box]\ntype = combine\nupstreams = a=gone:b", "no remote named gone, only box"), ("", "no remote named box"),
        ("# Encrypted rclone configuration File\n\nRCLONE_ENCRYPT_V0:\nabc", "is encrypted"),
    ])
    func remotesThatCannotBeUsed(text: String, reason: String) {
        let failure = #expect(throws: Failure.self) { try settings(text) }
        #expect(failure?.message.contains(reason) == true && failure?.hint != nil)
    }

    @Test func aCopyNamesNoFile() {
        #expect(throws: Failure.self) { try RemoteSettings("box", copy: Array(Self.sftp.utf8), from: "copy") }
    }

    @Test func onlyTokensComeBackFromRclone() throws {
        let rewritten = "[box]\ntype = local\ntoken = new\nbearer_token_command = x\ntoken_url = y\n[more]\ntoken = x\n"
        let renewed = try settings("[box]\ntype = drive\ntoken = old").renewed(from: Array(rewritten.utf8))
        #expect(try renewed == settings("[box]\ntype = drive\ntoken = new"))
    }

    @Test func onlyTheServersOwnWordMeansMissing() {
        func fault(_ text: String, _ status: Int = 500) -> RcloneFault {
            RcloneFault(status: status, text: text, hiding: ["hunter22"])
        }
        #expect(fault("failed to find object: object not found", 404) == .missing)
        #expect(fault("HTTP 404, and no more", 404) != .missing && fault("object not found") != .missing)
        #expect(fault("stat: dial tcp 192.0.2.1:22: connect: connection refused") == .unreachable("connection refused"))
        let unknown = "certificate signed by unknown authority"
        #expect(fault("Propfind: tls: failed to verify certificate: x509: \(unknown)") == .untrusted(unknown))
        #expect(fault("<html>quota</html>: 401 Unauthorized") == .login)
        #expect(fault("<html></html>: 507 Insufficient Storage") == .full)
        #expect(fault("Error 403: Quota exceeded, rateLimitExceeded") == .busy("Quota exceeded, rateLimitExceeded"))
        #expect(fault("Put \"https://a.example/quota?t=1\": odd hunter22") == .other("Put … odd …"))
    }
}
