extension StoreRequest {
    /// The ticket in a `chain` request. It entitles only the holder that it names, and only while it is valid. Whoever
    /// serves it must also check that it keeps the chunk for the same ownership key, since anybody can sign a ticket.
    package static func shown(in question: Question, now: Timestamp) throws(MessageError) -> StoreRequest {
        let ticket = try verified(question.request)
        guard ticket.node != nil, ticket.node == question.sender else { throw .misdirected }
        guard ticket.expires > now.advanced(by: .zero - Limits.clockSkew) else { throw .expired }
        return ticket
    }
}
