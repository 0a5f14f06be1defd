package import DomainAccounts
import DomainCalendar
package import DomainCore
package import DomainPayments
import KVStore

/// The tax that a seller collected in one month, with the seller's current name.
package struct SellerTax: Sendable {
    package let tax: CollectedTax
    package let sellerName: String?
}

extension Invoices {
    /// Returns the present day in a seller's time zone or, if `seller` is nil, in UTC.
    package func today(of seller: OrganizationID?) async throws -> CalendarDate {
        let snapshot = try await context.services.database.snapshot()
        guard let seller else { return snapshot.timestamp.instant.utcDay }
        return try await snapshot.bookZone(of: seller).date(at: snapshot.timestamp.instant)
    }

    /// Lists a year's tax by month: one seller's for its managers or, if `seller` is nil, everyone's for admins.
    ///
    /// - Throws: `not-found`, `forbidden`; or a store error.
    package func tax(
        of seller: OrganizationID?,
        in year: Int,
        for actor: Actor,
        _ page: PageRequest
    ) async throws -> Page<SellerTax> {
        let snapshot = try await context.services.database.snapshot()
        if let seller {
            guard try await context.organizers.mayOrganize(actor.user, for: seller, in: snapshot) else {
                throw DomainError.notFound
            }
        } else {
            try actor.require(.admin)
        }
        let found = try await snapshot.collectedTax(in: year, seller: seller, page)
        let names = try await snapshot.displayNames(of: found.items.map(\.seller))
        let items = zip(found.items, names).map { SellerTax(tax: $0, sellerName: $1) }
        return Page(items: items, places: found.places, next: found.next)
    }
}
