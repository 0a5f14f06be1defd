import DomainAccounts
package import DomainCore
package import KVStore

extension Snapshot {
    /// Returns the addresses that have opted out of an organization's emails, or of all email on their topic.
    /// See ``AddressMail/sender``.
    package func unsubscribed(
        among addresses: [String],
        from sender: OrganizationID,
        _ topic: Topic,
        _ tokens: MailTokens
    ) async throws -> Set<String> {
        let keys = addresses.map { MailboxStatus.key(tokens.fingerprint(of: FoldedAddress($0).mailbox)) }
        var found: Set<String> = []
        for (index, entry) in try await entries(at: keys).enumerated() {
            guard let entry else { continue }
            let stopped = try Stored<MailboxStatus>(entry, at: keys[index].bytes).record.stoppedTopics
            if stopped.contains(sender.optOutScope) || stopped.contains(topic.rawValue) {
                found.insert(addresses[index])
            }
        }
        return found
    }
}

extension OrganizationID {
    /// The value for this organization in ``MailboxStatus/stoppedTopics``. No topic and no id has the highest bit.
    var optOutScope: UInt64 { rawValue | 1 << 63 }
}
