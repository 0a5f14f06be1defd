import DomainAccounts
package import DomainCalendar
package import DomainCore
package import KVStore

extension RecordView {
    /// Returns the time zone of every day that concerns an organization's money: that of its profile, or else UTC. An
    /// event's own zone never applies, so that the books, receipts, statements and figures agree on a payment's day.
    package func bookZone(of organization: OrganizationID) async throws(TransactionError) -> NamedTimeZone {
        NamedTimeZone(storedOrUTC: try await profile(of: organization)?.timeZone)
    }
}
