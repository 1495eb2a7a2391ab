/// What to tell about a server whose TLS certificate this machine rejects.
package enum UntrustedCertificate {
    package static func explanation(_ reason: String) -> String {
        "the server's certificate is not trusted (\(reason)); it must be valid today, be for this host name, and come "
            + "from an authority that this machine knows"
    }

    package static let hint =
        "use the name that is in its certificate; to trust your own authority, save its certificate as "
        + "/usr/local/share/ca-certificates/NAME.crt, run `sudo update-ca-certificates` and restart the node; in a "
        + "container, mount a file with all your authorities and name it in the node's SSL_CERT_FILE"
}
