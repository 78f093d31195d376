import ChatMachine
import ChatModel
import ClusterModel

extension ValueGenerator {
    mutating func addressClaim() -> AddressClaim {
        AddressClaim(user: self.id(), epoch: self.number(), stamp: self.number(), nonce: self.number())
    }

    static var mailSamples: [Sample] {
        let ones: UInt64 = 0x0101_0101_0101_0101
        let person = UserID(high: 2 * ones, low: 2 * ones)
        let invite = InviteID(high: 4 * ones, low: 4 * ones)
        let actor = Principal(user: person, role: .admin, session: SessionID(high: 3 * ones, low: 3 * ones))
        let time = Timestamp(milliseconds: 5)
        let address = AddressKey("A@b")
        let claim = AddressClaim(user: person, epoch: 1, stamp: ones, nonce: ones)
        let reports: [MailReport] = [
            .account(person, nonce: ones, .sent), .invite(invite, .dropped), .seal(person, through: 7),
            .digest(person, through: 7, .retry(MailAttempts(failures: 1, retryAt: time))),
        ]
        let account = MailAccount(
            address: "a@b", isVerified: true, isActive: true, epoch: 1, stamp: ones, nextResetAt: time)
        return [
            Sample("requestMail", RequestMail(person, .reset, stamp: ones, nonce: ones, language: "de")),
            Sample("confirmAddress", ConfirmAddress(address, claim, language: "de")),
            Sample("resetPasswordByLink", ResetPasswordByLink(person, to: "a", stamp: ones)),
            Sample("claimAddress", ClaimAddress(address, claim, replacing: nil)),
            Sample("mailInvite", MailInvite(invite, to: "a@b", language: "de", by: actor)),
            Sample("reportMails", ReportMails(reports)),
            Sample("mailAccount", GetMailAccount(person)),
            Sample("addressClaim", GetAddressClaim(address)),
            Sample("inviteMails", GetInviteMails([invite])),
            Sample("mailAccount", QueryAnswer.mailAccount(account)),
            Sample("addressClaim", QueryAnswer.addressClaim(claim)),
            Sample(
                "inviteMails", QueryAnswer.inviteMails([InviteMail(invite: invite, address: "a@b", language: "de")])),
            Sample("releaseAddress", ShardEffect.releaseAddress(address, person, epoch: 1)),
        ]
    }
}
