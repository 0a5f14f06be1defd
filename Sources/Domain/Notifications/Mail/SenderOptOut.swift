import DomainAccounts
import DomainCore
import KVStore

/// Lets the recipient of an email that they did not ask for stop its sender, and nobody else.
///
/// | the email | its link stops |
/// | --- | --- |
/// | an organization's message | that organization's messages |
/// | in a topic that is always mailed | emails of this kind that the same user causes |
/// | in another topic | that topic's emails from the same organization or user |
/// | to an address, from the site | that topic's emails to the address |
struct SenderOptOut {
    private let mailbox: MailboxID
    private let scope: UInt64
    /// Nil for a user, whose settings choose their topics.
    private let topic: Topic?
    /// Nil if no link key is configured.
    let token: String?

    /// Returns nil if the recipient cannot opt out of the email's sender.
    init?(_ delivery: Delivery, _ notice: Notice, _ mailbox: MailboxID, _ tokens: MailTokens, at level: FeatureLevel) {
        guard delivery.mail?.isOptional ?? (delivery.sender != nil) else { return nil }
        if let organization = delivery.mail?.sender {
            scope = organization.optOutScope
        } else if let sender = delivery.sender {
            // Links and stored opt-outs depend on these texts.
            let name =
                notice.topic.isAlwaysMailed
                ? "\(notice.rawValue) from \(sender.user)"
                : "topic \(notice.topic.rawValue) from \(sender.organization?.rawValue ?? sender.user.rawValue)"
            scope = tokens.fingerprint(of: name) | MailboxStatus.senderBit
        } else {
            scope = notice.topic.rawValue
        }
        self.mailbox = mailbox
        topic = delivery.mail == nil ? nil : notice.topic
        // A complaint is stored for the address with its tag. A node of level 8 refuses a link that names that too.
        let tagged = mailbox.address != mailbox.mailbox && level >= .addressDeliveries ? [mailbox.address] : []
        token = tokens.sign(MailboxStatus.optOutPurpose, [mailbox.mailbox, scope] + tagged)
    }

    func isChosen(in snapshot: Snapshot) async throws -> Bool {
        for fingerprint in mailbox.all
        where try await snapshot.mailboxStatus(fingerprint)?.stops(scope, in: topic) == true {
            return true
        }
        return false
    }
}

extension OrganizationID {
    /// The scope of this organization's messages in a ``MailboxStatus``. No id has the highest bit.
    var optOutScope: UInt64 { rawValue | MailboxStatus.senderBit }
}
