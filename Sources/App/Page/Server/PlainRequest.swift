import Glibc

/// Somebody who has typed http:// for a port that speaks TLS.
package enum PlainRequest {
    /// Answers and ends the connection if its first bytes are plain HTTP. Does not block.
    static func redirect(on socket: Int32) {
        var head = [UInt8](repeating: 0, count: 8192)
        let count = recv(socket, &head, head.count, Int32(MSG_PEEK | MSG_DONTWAIT))
        guard count > 0, let answer = answer(to: head.prefix(count)) else { return }
        // Unread bytes would turn the close into a reset, which discards the answer.
        _ = recv(socket, &head, head.count, Int32(MSG_DONTWAIT))
        _ = send(socket, answer, answer.utf8.count, Int32(MSG_DONTWAIT | MSG_NOSIGNAL))
        shutdown(socket, Int32(SHUT_RDWR))
    }

    /// nil for bytes that may begin a handshake.
    package static func answer(to head: ArraySlice<UInt8>) -> String? {
        guard let first = head.first, (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains(first) else { return nil }
        let lines = head.split { $0 == 10 || $0 == 13 }.map { String(decoding: $0, as: UTF8.self).lowercased() }
        let host = lines.first { $0.hasPrefix("host:") }?.dropFirst(5).drop(while: \.isWhitespace) ?? ""
        let isName =
            !host.isEmpty && host.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber) || ".-_:[]".contains($0) }
        let status = isName ? "303 See Other\r\nLocation: https://\(host)/" : "400 Bad Request"
        let text = "This port needs https://.\n"
        return
            "HTTP/1.1 \(status)\r\nContent-Type: text/plain\r\nContent-Length: \(text.utf8.count)\r\nConnection: close\r\n\r\n\(text)"
    }
}
