package import DomainCore
package import DomainDonors
package import KVStore

extension CharitiesCapability: DonorBookObserver {
    package static func donorBookChanged(
        _ change: DonorBookChange,
        _ services: Services,
        in txn: Transaction
    ) async throws {
        try await Bookkeeper.book(change, in: txn)
        try await DonorBookChanged.schedule(change, services, in: txn)
    }
}
