package import DomainCore
package import KVStore

/// The capability in which organizations keep and correct the addresses of their donors.
package protocol AddressBook: Capability {
    /// Returns the copies in which a notification is emailed. There is one, unless the notification is about a gift
    /// whose shares have different addresses.
    static func mailCopies(
        of notification: Notification,
        tracking: MailTracking?,
        _ snapshot: Snapshot
    ) async throws -> [MailCopy]

    /// Returns the ``MailCopy/correctedAddress`` for the emails about a user's orders for an event.
    static func correctedAddress(ofBuyer user: UserID, at event: EventID, _ snapshot: Snapshot) async throws -> String?

    /// Returns the ``MailCopy/correctedAddress`` for the emails about an organization's shares of a recurring gift.
    static func correctedAddress(
        ofDonor user: UserID,
        of gift: NoticeSubject,
        to organization: OrganizationID,
        _ snapshot: Snapshot
    ) async throws -> String?

    /// Returns the current address of one of an organization's records, or nil if it is deleted or has none.
    static func address(
        ofRecord id: UInt64,
        of organization: OrganizationID,
        _ snapshot: Snapshot
    ) async throws -> String?
}
