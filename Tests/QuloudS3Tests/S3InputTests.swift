import Testing

@testable import QuloudS3

@Suite struct S3InputTests {
    @Test(arguments: [
        "aws_access_key_id = ID\naws_secret_access_key = se/c+ret=",
        "\u{feff}[default]\r\naws_access_key_id=ID \r\n\r\naws_secret_access_key\t=\u{a0}se/c+ret= # new\r\n",
        "export AWS_ACCESS_KEY_ID='ID'\n# export AWS_ACCESS_KEY_ID=old\nexport AWS_SECRET_ACCESS_KEY=\"se/c+ret=\"\n",
        "[remote]\ntype = s3\naccess_key_id = ID\nsecret_access_key = se/c+ret=\nsession_token =\n",
        "[work]\naccess_key = a\nsecret_key = b\n[default]\naccess_key: ID\nsecret_key: se/c+ret=\n",
        "\u{feff}Access key ID,Secret access key\r\nID,se/c+ret=\r\n",
        "User name,Password,Access key ID,Secret access key,Console login link\nada,\"a,\"\"b\",ID,se/c+ret=,https://a\n",
        "Keys\n\n\"Secret Access Key\";\"Access Key Id\"\n\"se/c+ret=\";ID\n;\n",
        "```json\n// nas\n{\"accessKey\": \"ID\",\n\"secretKey\": \"se/c+ret=\"}\n```\n",
        "AWSAccessKeyId=ID\r\nAWSSecretKey=se/c+ret=",
        #"{"url":"http://a:9000","accessKey":"ID","secretKey":"se\/c+ret=","api":"s3v4","path":"auto"}"#,
        #"{"AccessKey": {"AccessKeyId": "ID", "SecretAccessKey": "se/c+ret=", "Version": 1}}"#,
    ])
    func credentialsAreReadAsOtherToolsWriteThem(_ text: String) throws {
        let credentials = try S3Credentials(file: Array(text.utf8))
        #expect(credentials.keyID == "ID" && credentials.secret == "se/c+ret=" && credentials.sessionToken == nil)
        #expect(try S3Credentials(file: credentials.file) == credentials)
        var shown = "\(credentials)"
        dump(credentials, to: &shown)
        #expect(!shown.contains("se/c"))
    }

    @Test(arguments: [
        ("HIDDEN:HIDDEN", "aws_access_key_id"), ("access_key = HIDDEN", "aws_secret_access_key"),
        ("\nsecret_key = HIDDEN HIDDEN", "line 2"), ("secret_key = “HIDDEN”", "line 1"),
        ("secret_key = HIDDEN\nsecret_key = HIDDEN2", "twice"),
        ("[a]\nsecret_key=HIDDEN\n[b]\nsecret_key=c", "profiles"),
        ("Access key ID,Secret access key\na,HIDDEN\nb,HIDDEN2", "several"),
        ("Access key ID,Secret access key\n", "no access key"), (#"{"accessKey":"a","secretKey":"HIDDEN"#, "JSON"),
        (#"{"accessKey":"a\r\nHIDDEN: b","secretKey":"HIDDEN"}"#, "contains a space"),
        (#"[{"accessKey":"a","secretKey":"HIDDEN"},{"accessKey":"b","secretKey":"HIDDEN"}]"#, "several"),
    ])
    func badCredentialsAreExplainedButNotQuoted(_ text: String, _ reason: String) throws {
        let problem = try #require(throws: S3Credentials.Problem.self) { try S3Credentials(file: Array(text.utf8)) }
        #expect(problem.description.contains(reason) && !problem.description.contains("HIDDEN"))
    }

    @Test func addressesAndEndpoints() {
        #expect(BucketAddress("S3://b/some/prefix/")?.description == "s3://b/some/prefix")
        #expect(BucketAddress("s3://b")?.prefix == "")
        for text in ["", "s3://", "s3:b", "/srv", "s3://b//c", "s3://b/../c", "s3://b/a b", "s3://host:9000/b"] {
            #expect(BucketAddress(text) == nil)
        }
        #expect(S3Endpoint("S3.example/")?.description == "https://s3.example")
        #expect(S3Endpoint("http://[::1]:3900")?.description == "http://[::1]:3900")
        for text in ["", "https://", "ftp://s3.example", "s3.example/b", "s3.example:99999", "a:b@s3.example"] {
            #expect(S3Endpoint(text) == nil)
        }
    }

    @Test func documentsWithEntitiesOrDeepNestingAreRefused() {
        #expect(S3Document(Array("<a><b>x&amp;y</b><b/></a>".utf8))?["a/b"] == ["x&y", ""])
        let deep = String(repeating: "<a>", count: 99) + String(repeating: "</a>", count: 99)
        for text in ["", "<a>", "<!DOCTYPE a [<!ENTITY b 'c'>]><a>&b;</a>", deep] {
            #expect(S3Document(Array(text.utf8)) == nil)
        }
    }
}
