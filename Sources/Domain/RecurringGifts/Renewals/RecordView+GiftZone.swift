import DomainAccounts
import DomainCalendar
import DomainCore
import DomainDonations
import DomainEvents
import KVStore

extension RecordView {
    /// Returns the time zone in which a recurring gift's day is chosen: that of its first event's organization.
    func scheduleZone(of gift: Gift, at level: FeatureLevel) async throws(TransactionError) -> NamedTimeZone {
        guard level >= .managedRecurringGifts, let event = try await event(gift.allocations[0].event) else {
            return .utc
        }
        let profile = try await record(OrganizationProfile.self, at: OrganizationProfile.key(event.organizationID))
        return NamedTimeZone(storedOrUTC: profile?.record.timeZone)
    }
}
