import ChatMachine
import ChatModel
import ClusterModel

extension ValueGenerator {
    static var secondFactorSamples: [Sample] {
        let ones: UInt64 = 0x0101_0101_0101_0101
        let person = UserID(high: 2 * ones, low: 2 * ones)
        let session = SessionID(high: 3 * ones, low: 3 * ones)
        let time = Timestamp(milliseconds: 5)
        let hash = RecoveryCodeHash(high: 6 * ones, low: 6 * ones)
        let key = TOTPKey(id: ones, secret: Array(repeating: 7, count: 20))
        let challenge = PasskeyChallenge(nonce: ones, expiresAt: time)
        let passkey = Passkey(
            id: PasskeyID(high: 4 * ones, low: 4 * ones), name: "a", credentialID: [8], publicKey: [9], counter: 1,
            createdAt: time)
        var factors = SecondFactors()
        (factors.totp, factors.lastStep, factors.recoveryCodes, factors.passkeys) = (key, 9, [hash], [passkey])
        (factors.spentChallenges, factors.verifiedSessions) = ([challenge], [session])
        factors.recentRequests = [FactorRequest(id: ones, hadWrongCode: true)]
        let start = StartSessionOn(
            SessionRecord(id: session, user: person, generation: 1, rotatedAt: time, createdAt: time, expiresAt: time),
            SessionDetail(userAgent: "a", address: "b"))
        let actor = Principal(user: person, role: .member, session: session)
        return [
            Sample("startVerifiedSession", StartVerifiedSession(start, proof: .code(.totp(key: ones, step: 9)))),
            Sample(
                "changeSecondFactors",
                ChangeSecondFactors(.removeTOTP(.recovery(hash)), by: actor, isRequired: true, request: ones)),
            Sample("endTokenSession", EndTokenSession(person, session)),
            Sample("resetSecondFactors", ResetSecondFactors(person)),
            Sample("secondFactors", GetSecondFactors(person)),
            Sample("secondFactors", QueryAnswer.secondFactors(factors)),
            Sample("setVerifiedSessions", ShardEffect.setVerifiedSessions(person, [session])),
            Sample("noSecondFactor", ShardEffect.setVerifiedSessions(person, nil)),
            Sample("passkey", FactorProof.passkey(passkey.id, counter: 1, challenge)),
            Sample("beginTOTP", FactorChange.beginTOTP(key, recoveryCodes: [hash])),
            Sample("confirmTOTP", FactorChange.confirmTOTP(.wrong)),
            Sample("addPasskey", FactorChange.addPasskey(passkey, challenge, recoveryCodes: [])),
            Sample("removePasskey", FactorChange.removePasskey(passkey.id)),
            Sample("replaceRecoveryCodes", FactorChange.replaceRecoveryCodes([hash])),
        ] + [Refusal.wrongCode, .tooManyCodes, .secondFactorRequired, .challengeSpent].map { Sample("\($0)", $0) }
    }
}
