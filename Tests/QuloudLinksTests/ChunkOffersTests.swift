import QuloudCore
import QuloudCrypto
import Testing

@testable import QuloudLinks

@Suite(.timeLimit(.minutes(10))) struct ChunkOffersTests {
    @Test func anUploadEndsWithItsRun() async {
        let offers = ChunkOffers()
        let place = ChunkOffers.Place(mailbox: MailboxID(Bytes32()), chunk: ChunkID(Bytes32()))
        offers.add(Offer.Chunk(place.chunk, sealed: [1]), at: place, isLost: false)
        #expect(await offers.whileOpen(place.mailbox) {})
        let isSent = await offers.whileOpen(place.mailbox) {
            offers.close(place.mailbox)
            await untilCancelled()
        }
        #expect(!isSent)
    }
}
