package import DomainCore
import DomainEvents
import DomainLedger
import DomainPayments
package import KVStore

extension Snapshot {
    private var everyEvent: ListCursor<Stored<Event>, TransactionError> {
        ListCursor { page throws(TransactionError) in try await allEvents(page) }
    }

    /// Throws `other-organizers` if another organizer has an open event, or money that would end up in the charity's
    /// bank account.
    func requireNoOrganizer(besides charity: OrganizationID) async throws {
        for try await stored in everyEvent where stored.record.organizationID != charity {
            try stored.record.requireEnded()
            if try await holdsMoney(for: stored.record) {
                throw stored.record.obstacle("holds money. Pay it out or refund it first.")
            }
            if try await awaitsPayment(to: stored.record.id) {
                throw stored.record.obstacle("has a payment in progress. Try again when it has ended.")
            }
        }
    }

    private func awaitsPayment(to event: EventID) async throws -> Bool {
        let gifts = try await homes(of: event).all.map { holds(at: .cause(event), in: $0) }
        for pending in gifts + [holds(at: .eventSales(event))] {
            for try await hold in pending where hold.record.money.amount > 0 { return true }
        }
        return false
    }

    /// Returns whether the site holds money for any organizer but its owner. For a site without an owner, returns
    /// whether it holds money for several organizers.
    ///
    /// - Parameter limit: The number of newest events to check.
    package func poolsMoney(owner: OrganizationID?, limit: Int) async throws -> Bool {
        var first = owner
        for event in try await everyEvent.page(PageRequest(limit: limit)).items.map(\.record)
        where event.organizationID != first {
            guard try await holdsMoney(for: event) else { continue }
            if first != nil { return true }
            first = event.organizationID
        }
        return false
    }
}

extension Event {
    /// Throws `other-organizers` if the event is open and no admin has hidden it. A draft counts as open, because its
    /// organizer can publish it.
    func requireEnded() throws(DomainError) {
        if status == .open, !isHiddenByAdmin { throw obstacle("is open. Close, hide or move it first.") }
    }

    fileprivate func obstacle(_ reason: String) -> DomainError {
        DomainError(.conflict, "other-organizers", "“\(details.name)” belongs to another organizer and \(reason)")
    }
}
