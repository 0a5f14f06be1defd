import DomainAccounts
import DomainCore
import KVStore

/// Lets a user stop one sender's emails of one kind, in a topic that they cannot turn off.
struct SenderOptOut {
    private let mailbox: UInt64
    private let scope: UInt64
    /// Nil if no link key is configured.
    let token: String?

    init?(_ delivery: Delivery, _ notice: Notice, to address: String, _ tokens: MailTokens) {
        guard let sender = delivery.sender, notice.topic.isAlwaysMailed else { return nil }
        mailbox = tokens.fingerprint(of: FoldedAddress(address).mailbox)
        // No topic has the highest bit.
        scope = tokens.fingerprint(of: "\(notice.rawValue) from \(sender)") | 1 << 63
        token = tokens.sign(MailboxStatus.optOutPurpose, [mailbox, scope])
    }

    func isChosen(in snapshot: Snapshot) async throws -> Bool {
        let status = try await snapshot.record(MailboxStatus.self, at: MailboxStatus.key(mailbox))?.record
        return status?.stoppedTopics.contains(scope) == true
    }
}
