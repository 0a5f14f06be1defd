package import DomainCore
package import DomainDonations
package import KVStore

extension RecordView {
    package func recurringGift(
        _ id: RecurringGiftID,
        of donor: UserID
    ) async throws(TransactionError) -> Stored<RecurringGift>? {
        try await record(at: RecurringGiftKeys.gift(id, of: donor))
    }
}
