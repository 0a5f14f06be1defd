import Domain
import TestAssertions
import Testing

@testable import DomainNotifications

@Suite struct DeliveryPartyTests {
    private static let atRecipient = MailDeferral.recipientPrefix
    private static let deferrals: [(String, FailureParty)] = [
        ("\(atRecipient)450 4.1.2 <throttled@example.ogr>: Recipient address rejected: Domain not found", .recipient),
        ("\(atRecipient)451 Temporary local problem - please try later", .recipient),
        ("\(atRecipient)450 4.2.1 This mailbox is rate limited", .recipient),
        ("451 4.7.1 Greylisting in action", .recipient),
        ("454 Throttling failure: Maximum sending rate exceeded", .throttle),
        ("432 4.3.2 concurrent connection limit exceeded", .throttle),
        ("\(atRecipient)450 4.7.1 Error: too much mail from 192.0.2.1", .throttle),
        ("the mail server refuses the connection: 421 4.7.0 Try again later", .throttle),
        (MailDeferral.congestion, .throttle),
        ("454 Throttling failure: Daily message quota exceeded", .account),
        ("\(atRecipient)454 4.7.1 <b@example.org>: Relay access denied", .account),
        ("\(atRecipient)450 4.1.8 <a@example.ogr>: Sender address rejected: Domain not found", .account),
        ("\(MailDeferral.loginPrefix)535 5.7.8 wrong password", .account),
        ("\(MailDeferral.tokenPrefix)HTTP 400, invalid_grant", .account),
        ("\(atRecipient)421 closing", .outage), ("\(atRecipient)451 4.3.0 Temporary lookup failure", .outage),
        ("452 4.3.1 Insufficient system storage", .outage),
        ("no connection to the mail server: Failed to connect to mx port 465 after 3 ms", .outage),
    ]

    @Test(arguments: deferrals) func aDeferredMailIsBlamedOnItsCause(reason: String, party: FailureParty) {
        expectEqual(DeliveryProvider.mail.party(of: .refusedForNow(reason: reason)), party)
        expectEqual(
            DeliveryProvider.mail.party(of: CallResult.refusedForNow(reason: reason).redacted(from: .mail)),
            party
        )
    }

    @Test(arguments: [
        (Channel.email, "550 <ada@example.org>: no such user", "550 [hidden] no such user"),
        (.email, #"5.1.1 X-Postfix; unknown user: "ada""#, "5.1.1 X-Postfix; unknown user: [hidden]"),
        (.email, "550 cut off at <ada.love", "550 cut off at [hidden]"),
        (.sms, "Twilio error 21211: Invalid number: +15005550001", "Twilio error 21211: Invalid number: [hidden]"),
        (.push, #"HTTP 403 ({"reason": "BadJwtToken"})"#, #"HTTP 403 ({"reason": "BadJwtToken"})"#),
    ])
    func aStoredErrorIsShownWithoutTheRecipient(channel: Channel, stored: String, shown: String) {
        let now = Instant(milliseconds: 0)
        let target = Delivery.Target.user(UserID(1), NotificationID(2), device: nil)
        var delivery = Delivery(id: DeliveryID(3), channel, kind: "donation-receipt", to: target, at: now)
        delivery.note(stored, at: now)
        expectEqual(delivery.redactedTries.map(\.error), [shown])
    }

    @Test(arguments: [
        ("HTTP 429", FailureParty.throttle), ("HTTP 401", .account), ("HTTP 400, Twilio error 21606: From", .account),
        ("HTTP 400", .recipient), ("HTTP 422", .recipient), ("HTTP 408", .outage), ("HTTP 503", .outage),
        ("timeout", .outage),
    ])
    func aRefusedTextIsBlamedOnItsCause(reason: String, party: FailureParty) {
        expectEqual(DeliveryProvider.texts.party(of: .refusedForNow(reason: reason)), party)
    }
}
