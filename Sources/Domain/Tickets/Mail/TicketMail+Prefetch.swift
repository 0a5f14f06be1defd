import DomainAccounts
import DomainCore
import DomainEvents
package import DomainNotifications
package import KVStore

extension TicketsCapability: MailPrefetcher {
    package static func prefetch(for mails: [PendingMail], _ snapshot: Snapshot) async throws {
        let sales = try await TicketMail.purchases(in: mails, snapshot)
        snapshot.expect(
            sales.flatMap { sale in
                let tickets = sale.tickets.flatMap {
                    [TicketKeys.ticket($0, of: sale.event), TicketKeys.event(of: $0)]
                }
                return tickets + sale.typeKeys + [TicketKeys.sales(of: sale.event)]
            }
        )
        let organizations = try await snapshot.events(sales.map(\.event)).compactMap { $0?.organizationID }
        snapshot.expect(organizations.flatMap(OrganizationIdentity.keys(of:)))
    }
}

extension TicketMail {
    /// Returns the reservations whose purchases these emails confirm.
    package static func purchases(in mails: [PendingMail], _ snapshot: Snapshot) async throws -> [Reservation] {
        let keys = mails.filter { $0.notice.rawValue == Notices.tickets.rawValue }.map {
            TicketKeys.reservation(ReservationID($0.subject.id), of: $0.user)
        }
        let found: [Reservation?] = try await snapshot.optionalRecords(at: keys)
        return found.compactMap(\.self)
    }
}
