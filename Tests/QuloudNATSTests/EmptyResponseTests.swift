import Testing

@testable import QuloudNATS

struct EmptyResponseTests {
    @Test(arguments: [
        (#"{"type":"io.nats.jetstream.api.v1.consumer_info_response"}"#, true),
        (#"{"type":"io.nats.jetstream.api.v1.consumer_create_response"}"#, true),
        (#"{"type":"io.nats.jetstream.api.v1.consumer_info_response","name":"c"}"#, false),
        (#"{"type":"io.nats.jetstream.api.v1.stream_info_response"}"#, false), ("{}", false), ("", false),
    ])
    func onlyAClosedConsumerCountsAsGone(response: String, isGone: Bool) {
        let error = #expect(throws: NATSError.self) {
            let _: ConsumerInfo = try JetStream.decode(Array(response.utf8), "inspect consumer", "S/c")
        }
        #expect(error?.saysForgotten == isGone)
    }
}
