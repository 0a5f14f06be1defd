package import DomainCore
package import KVStore

/// The capability in which organizations keep and correct the addresses of their donors.
package protocol AddressBook: Capability {
    /// Returns the address that an organization's staff have entered in place of a user's own, if the email is that
    /// organization's and may go there. The result is empty if staff have erased that address since.
    static func correctedAddress(
        for subject: NoticeSubject,
        to user: UserID,
        tracking: MailTracking?,
        _ snapshot: Snapshot
    ) async throws -> String?

    /// Returns the current address of one of an organization's records, or nil if it is deleted or has none.
    static func address(
        ofRecord id: UInt64,
        of organization: OrganizationID,
        _ snapshot: Snapshot
    ) async throws -> String?
}
