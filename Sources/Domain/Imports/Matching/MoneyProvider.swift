package import DomainCore
package import DomainDonors
package import KVStore

/// A capability that records or expects money which may match an imported line.
package protocol MoneyProvider: Capability {
    /// Returns all recorded and expected money. A line whose money were missing would be booked a second time.
    static func money(matching query: MoneyQuery, in snapshot: Snapshot) async throws -> [MoneyItem]
}

/// The capability whose promises an imported gift can pay.
package protocol PromiseProvider: MoneyProvider {
    /// Returns what is still due of a promise.
    ///
    /// - Parameter snapshot: The snapshot from which the person's name is read.
    static func promise(_ id: MoneyReference, in txn: Transaction, _ snapshot: Snapshot) async throws -> OpenPromise?

    /// Applies a gift to a promise. Deleting or voiding the gift reverses this.
    static func apply(_ gift: OfflineGift, to promise: MoneyReference, in txn: Transaction) async throws
}

/// `person` is nil for a guest without a name, and `user` for one without an email address.
package typealias OpenPromise = (due: Int64, person: ContactDetails?, user: UserID?, showsName: Bool)

package struct MoneyQuery: Sendable {
    package let organization: OrganizationID
    /// The organization's events, newest first.
    package let events: [EventID]
    /// Money that was received earlier can be omitted.
    package let since: CalendarDate
    /// Whether to add items of the kind ``MoneyReference/Kind/undeposited``.
    package let includesUndeposited: Bool
}

extension DonorContext {
    var moneyProviders: [any MoneyProvider.Type] { bookObservers.compactMap { $0 as? any MoneyProvider.Type } }

    var promises: (any PromiseProvider.Type)? { bookObservers.compactMap { $0 as? any PromiseProvider.Type }.first }
}
