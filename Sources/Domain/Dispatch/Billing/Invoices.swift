package import DomainAccounts
package import DomainCore
import KVStore

/// An invoice as one reader sees it.
package struct InvoiceView: Hashable, Sendable {
    package let invoice: Invoice
    /// Whether the reader may see the commission and the earnings.
    package let showsEarnings: Bool

    package init(_ invoice: Invoice, showsEarnings: Bool) {
        self.invoice = invoice
        self.showsEarnings = showsEarnings
    }
}

/// Reads invoices and credit notes.
package struct Invoices: Sendable {
    let context: DispatchContext

    /// Returns an invoice. For the order's parties and managers.
    ///
    /// - Throws: `not-found`, or a store error.
    package func invoice(_ id: InvoiceID, for actor: Actor) async throws -> InvoiceView {
        let snapshot = try await context.services.database.snapshot()
        guard let invoice = try await snapshot.invoice(id) else { throw DomainError.notFound }
        if actor.user == invoice.associate {
            let disclosure = try await snapshot.clientDisclosure(toReleased: actor.user, of: invoice.seller)
            return InvoiceView(invoice.showing(disclosure), showsEarnings: true)
        }
        let isManager = try await context.organizers.mayOrganize(actor.user, for: invoice.seller, in: snapshot)
        guard isManager || actor.user == invoice.buyer else { throw DomainError.notFound }
        return InvoiceView(invoice, showsEarnings: isManager)
    }

    /// Returns the organization that has issued an invoice, or nil if there is no such invoice. Checks no access.
    package func seller(of id: InvoiceID) async throws -> OrganizationID? {
        try await context.services.database.snapshot().invoice(id)?.seller
    }

    /// Lists an organization's invoices and credit notes, highest number first. For its managers.
    ///
    /// - Parameter year: Nil for all years.
    /// - Throws: `not-found`, or a store error.
    package func list(
        of organization: OrganizationID,
        year: Int?,
        for actor: Actor,
        _ page: PageRequest
    ) async throws -> Page<InvoiceView> {
        let snapshot = try await context.services.database.snapshot()
        guard try await context.organizers.mayOrganize(actor.user, for: organization, in: snapshot) else {
            throw DomainError.notFound
        }
        let prefix = BillingKeys.invoices(of: organization, year: year.map { max(0, $0) })
        let found: Page<Stored<Invoice>> = try await snapshot.records(under: prefix, page)
        let items = found.items.map { InvoiceView($0.record, showsEarnings: true) }
        return Page(items: items, places: found.places, next: found.next)
    }
}
