import DomainCore
package import DomainEvents
package import KVStore

extension DonationsCapability: EventBindingProvider {
    /// A sponsor has made their pledge to the present organization.
    package static func binding(of event: Event, in txn: Transaction) async throws -> String? {
        try await txn.get(PledgeKeys.pledges(of: event.id).bytes) == nil ? nil : "a sponsor's pledge"
    }
}
