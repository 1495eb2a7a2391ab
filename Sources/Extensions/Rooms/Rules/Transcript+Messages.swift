import QuloudCore
import QuloudCrypto
import QuloudSharing

/// What a respondent sends. `seed` is 32 fresh random bytes each time.
extension Transcript {
    /// - Parameter chosen: for each attribute of the schema, the position of the profile's value.
    package func enrolment(
        of card: ContactCard, at member: NodeID, declaring declared: [Attribute], chosen: [[Int]], version: Int,
        secret: Scalar, seed: SecretBytes
    ) -> Enrolment {
        let key = Element.base(times: secret)
        var enrolment = Enrolment(
            definition: definition ?? Bytes32(), card: card, member: member, declared: declared, version: version,
            key: key.encoded)
        enrolment.profile.bytes = Choices(schema: terms.schema).encrypt(
            chosen, to: key, context: enrolment.context, seed: seed)
        return enrolment
    }

    package func fits(_ enrolment: Enrolment, _ criteria: [Attribute], secret: Scalar) -> Bool {
        let sum = excluded(of: enrolment.profile.bytes, by: criteria)
        return sum.alpha.times(secret) == sum.beta
    }

    package func match(of enrolment: Enrolment, _ criteria: [Attribute], secret: Scalar, seed: SecretBytes) -> Match {
        let sum = excluded(of: enrolment.profile.bytes, by: criteria)
        var match = Match(
            definition: enrolment.definition, card: enrolment.card.signingKey, enrolment: enrolment.digest)
        match.proof.bytes = OneOfProof.prove(
            [sum.isDecrypted(by: sum.beta, of: .base(times: secret))], true: 0, secret: secret, context: match.context,
            hedge: seed)
        return match
    }

    package func ballot(of card: Bytes32, _ answers: [RoomAnswer], to questions: [RoomQuestion], seed: SecretBytes)
        throws -> Ballot
    {
        var ballot = Ballot(definition: definition ?? Bytes32(), card: card)
        ballot.content.bytes =
            terms.isSealed
            ? try SealedAnswers.seal(answers, to: questions, for: proposal.key, context: ballot.context)
            : Choices(questions: questions).encrypt(
                answers.map(\.choices), to: tallyKey, context: ballot.context, seed: seed)
        return ballot
    }
}
