package import DomainCore
import KVStore

extension Donations {
    /// Returns the error for a sponsor's payment that does not say which pledge it pays, or nil for any other gift.
    ///
    /// The pledges are read outside the donation's transaction, because every matched gift changes their record.
    package func pledgeRefusal(of gift: Gift) async throws -> DomainError? {
        guard gift.options.fulfillsPledge else { return nil }
        let keys = gift.allocations.map { PledgeKeys.pledges(of: $0.event) }
        let causes: [Stored<CausePledges>] = try await services.database.snapshot().existingRecords(at: keys)
        guard let id = gift.options.pledge else {
            guard causes.contains(where: { $0.record.payable.count > 1 }) else { return nil }
            return .invalid("/pledgeId", "missing", "is required: the cause has several pledges")
        }
        if causes.contains(where: { $0.record.all.contains { $0.id == id } }) { return nil }
        return .invalid("/pledgeId", "unknown-pledge", "must be a pledge of a cause that the donation goes to")
    }
}
