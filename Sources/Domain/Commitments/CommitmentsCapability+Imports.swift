import DomainCalendar
import DomainCore
package import DomainDonors
package import DomainImports
import DomainPayments
import DomainTickets
package import KVStore

/// Lets imports and bank reconciliation find open promises, and pay them with offline gifts.
extension CommitmentsCapability: PromiseProvider {
    package static func money(matching query: MoneyQuery, in snapshot: Snapshot) async throws -> [MoneyItem] {
        let totals = try await snapshot.entries(at: query.events.map { CommitmentKeys.promised(at: $0) })
        let zone = try await snapshot.bookZone(of: query.organization)
        var items: [MoneyItem] = []
        for (event, total) in zip(query.events, totals) {
            guard case .counter(let due)? = total?.content, due > 0 else { continue }
            let open = try await snapshot.all(PartyCommitments.self, under: CommitmentKeys.parties(of: event))
                .collect { $0.record.due.amount > 0 }.map(\.record)
            items += zip(open, try await snapshot.people(behind: open, at: event)).map { item($0, of: $1, zone) }
        }
        return items
    }

    /// - Parameter own: A record with at least one open commitment.
    private static func item(_ own: PartyCommitments, of person: NamedPromiser, _ zone: NamedTimeZone) -> MoneyItem {
        let first = own.open[0]
        return MoneyItem(
            MoneyReference(.promise, own.id.rawValue, event: own.event),
            own.due,
            on: zone.date(at: first.enteredAt),
            names: [person.name],
            reference: "Paddle \(first.paddle)",
            codes: own.open.map { .paddle(UInt64(clamping: $0.paddle)) }
        )
    }

    package static func promise(
        _ id: MoneyReference,
        in txn: Transaction,
        _ snapshot: Snapshot
    ) async throws -> OpenPromise? {
        guard let event = id.event, let own = try await txn.commitments(of: PromiserID(id.id), at: event) else {
            return nil
        }
        let person = try await snapshot.people(behind: [own], at: event)[0]
        let isOwnName = person.name?.searchable == person.ownName?.searchable
        return (
            due: own.due.amount,
            person: person.name.map { ContactDetails(name: $0) },
            user: isOwnName && person.email != nil ? person.promiser.user : nil,
            showsName: isOwnName && own.showsName(of: person.promiser)
        )
    }

    package static func apply(_ gift: OfflineGift, to promise: MoneyReference, in txn: Transaction) async throws {
        try await txn.applyToCommitments(gift, of: PromiserID(promise.id))
    }
}
