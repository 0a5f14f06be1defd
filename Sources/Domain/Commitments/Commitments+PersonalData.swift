package import DomainCore
import DomainTickets
import KVStore

/// Commitments hold no name or address. Those are in the reservation or the ``Promiser``, and are erased with it.
extension CommitmentsCapability: PersonalDataProvider {
    package static let personalData: [PersonalDataPart] = [
        .export("commitments") { context in
            let page = try await context.snapshot.reservations(heldBy: context.user, context.page)
            var people = page.items.filter { !$0.isKeptByStaff }.map { Promiser(of: $0) }
            if page.next == nil {
                let stored = try await context.snapshot.allRecords(
                    Promiser.self,
                    under: Promiser.keys(of: context.user)
                )
                people += stored.map(\.record).filter { !$0.hasBuyersAddress }
            }
            var rows: [ExportValue] = []
            let keys = people.map { CommitmentKeys.party($0.id, of: $0.event) }
            for case let own? in try await context.snapshot.optionalRecords(at: keys) as [PartyCommitments?] {
                let person = try await context.snapshot.people(behind: [own], at: own.event)[0]
                guard person.promiser.user == context.user else { continue }
                rows += own.commitments.map { row($0, of: own, person) }
            }
            return (rows, page.next)
        }
    ]

    private static func row(_ found: Commitment, of own: PartyCommitments, _ person: NamedPromiser) -> ExportValue {
        [
            "id": .init(found.id), "eventId": .init(own.event), "reservationId": .init(own.party),
            "paddle": .integer(found.paddle), "money": .init(Money(found.amount, own.currency)),
            "status": .text(found.status.name), "showName": .flag(own.showsName(of: person.promiser)),
            "createdAt": .init(found.enteredAt), "due": .integer(found.due), "name": .init(person.ownName),
        ]
    }
}
