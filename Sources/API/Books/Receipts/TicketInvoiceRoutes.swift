import APIGiving
package import APIRequestHandling
package import APISiteServices
import Hummingbird
import KVStore
import PDF

/// The routes of invoices for tickets. Their numbers are consecutive, except that they jump after a ``DataGap``.
package struct TicketInvoiceRoutes: PlatformRouteGroup {
    package static let title = "Invoices for tickets"
    package static let about = """
        A sale with a price and billing details has an invoice. An organization's numbers, such as `INV-000012`, have \
        gaps only after a restore or recovery. An invoice never changes: other details, a refund or another price \
        cancel it. Unless nothing is left of the price, a new invoice cites it.
        """
    package static let problems: [ProblemKind] = []
    fileprivate static let path = "/v1/organizations/{id}/ticket-invoices"

    private let platform: Platform
    private let printer: PDFRoutes

    package init(_ services: APIServices, _ platform: Platform) {
        self.platform = platform
        printer = PDFRoutes(services, platform)
    }

    package var routes: [Route] {
        [
            Route(
                .get(Self.path),
                "Lists the invoices, highest number first. For managers.",
                for: .users(foreign: 403),
                reply: .page(Self.invoice)
            ) { call in
                try await platform.receipts.invoices(of: call.id("id"), call.page, for: call.user())
            },
            Route(
                .printedTicketInvoice,
                "Returns an invoice as it was issued. A cancelled one is marked as such. For managers.",
                for: .users(foreign: 403),
                query: [PDFRoutes.size],
                texts: ["number": Schema.string()],
                reply: .paper,
                problems: [PDFRoutes.noFonts]
            ) { call in
                let name = call.context.parameters.get("number") ?? ""
                return try await print(
                    platform.receipts.invoice(named: name, of: call.id("id"), for: call.user()),
                    call
                )
            },
            Route(
                .reservationInvoice,
                "Returns the latest invoice of a sale. For its buyer and organizers of the event.",
                details: "Returns 404 until the sale has a price, billing details and its tickets.",
                for: .users(foreign: 404),
                guests: .object(.reservation),
                query: [PDFRoutes.size],
                reply: .paper,
                problems: [PDFRoutes.noFonts]
            ) { call in
                let sale = try await platform.registry[StaffOrders.self].sale(call.id("reservation"), for: call.user())
                guard let found = try await platform.receipts.invoice(of: sale.reservation) else {
                    throw Problem.notFound()
                }
                return try await print(found, call)
            },
        ]
    }

    private func print(_ invoice: SaleInvoice, _ call: Call<Void>) async throws -> PDFFile {
        let language = try await platform.services.database.snapshot().language(ofUser: call.user())
        let document = try await invoice.document(in: language, size: try call.parameter(PDFRoutes.size), platform)
        return try await printer.print(document, as: invoice.fileName, call.context)
    }

    private static let invoice = ResponseSchema<SaleInvoice>(
        "TicketInvoice",
        [
            .text("number") { $0.name },
            .choice("status", ["valid", "cancelled", "replaced"]) { $0.status },
            .id("reservationId") { $0.reservation },
            .id("eventId") { $0.event },
            .text("name", .orNull) { $0.buyer },
            .text("company", .orNull) { $0.billing.company },
            .member("suppliedOn", .date, .orAbsent, "The day of the event, or else of the sale's first invoice.") {
                $0.suppliedOn
            },
            .member("total", .money, "The price after discounts and refunds.") { $0.total },
            .time("issuedAt") { $0.issuedAt },
            .time("cancelledAt", .orAbsent) { $0.cancelledAt },
            .text("replaces", .orAbsent) { $0.replaces.map(SaleInvoice.name) },
            .text("replacedBy", .orAbsent) { $0.replacedBy.map(SaleInvoice.name) },
        ]
    )
}

extension Endpoint {
    static let printedTicketInvoice = Endpoint.get(TicketInvoiceRoutes.path + "/{number}/paper")
    static let reservationInvoice = Endpoint.get("/v1/reservations/{reservation}/invoice")
}

extension SaleInvoice {
    var fileName: String { "invoice-\(name)" }

    func document(in language: Language, size: PaperSize?, _ platform: Platform) async throws -> Document {
        let letterhead = try await platform.letterheads.printable(issuer)
        var printed = TicketInvoice(letterhead: letterhead, number: name, total: Amount(total))
        printed.recipient = [billing.company, buyer, billing.address].compactMap(\.self).joined(separator: "\n")
        printed.reference = billing.reference
        printed.event = eventName
        printed.bankDetails = bankDetails
        printed.lines = lines.map { ($0.text, $0.unitPrice, $0.amount) }
        printed.due = due
        printed.suppliedOn = suppliedOn?.midnight
        printed.note = note
        printed.payBy = payBy.map { Int64($0.milliseconds) }
        printed.marks.issuedAt = Int64(issuedAt.milliseconds)
        printed.marks.cancelledAt = cancelledAt.map { Int64($0.milliseconds) }
        printed.marks.timeZone = issuer.timeZone
        printed.marks.replaces = replaces.map { [Self.name($0)] } ?? []
        printed.marks.replacedBy = replacedBy.map(Self.name)
        return printed.document(in: DocumentLanguage(language), size ?? PaperSize(defaultFor: total.currency))
    }
}
