import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird

/// Serves the API's downloads to browser sessions: receipts, statements, letters, invoices and tickets as PDF files,
/// the CSV exports of receipts and Gift Aid claims, and the signature image.
struct PDFPages: PageGroup {
    private let pdfRoutes: [String: Route]
    private let dependencies: RouteDependencies

    init?(_ services: PageServices) {
        guard let papers = PDFRoutes(services.api), let statements = StatementRoutes(services.api),
            let receipts = ReceiptRoutes(services.api), let claims = GiftAidClaimRoutes(services.api),
            let invoices = TicketInvoiceRoutes(services.api)
        else { return nil }
        let found = (papers.routes + statements.routes + receipts.routes + claims.routes + invoices.routes)
            .filter { $0.operation.method == .get }
        pdfRoutes = Dictionary(uniqueKeysWithValues: found.map { ($0.operation.path, $0) })
        dependencies = RouteDependencies(bodies: services.bodies, timestamps: nil)
    }

    var routes: [PageRoute] {
        [
            pdfRoute("/me/gifts/{donation}/receipt.pdf", .donationReceipt, guests: .object(.donation)),
            pdfRoute("/receipts/{transaction}/receipt.pdf", .transactionReceipt),
            pdfRoute("/me/statements/{organization}/statement.pdf", .donorStatement, guests: .address),
            pdfRoute("/organizations/{organization}/statements/{contact}/statement.pdf", .contactStatement),
            pdfRoute("/organizations/{organization}/statements/letters.pdf", .yearEndLetters),
            pdfRoute("/organizations/{organization}/receipts/{number}/receipt.pdf", .printedReceipt),
            pdfRoute("/organizations/{organization}/receipts.csv", .exportReceipts),
            pdfRoute("/organizations/{organization}/signature.png", .receiptSignature),
            pdfRoute(GiftAidVisit.path + "/claims/{claim}/schedule.csv", .exportGiftAid),
            pdfRoute("/reservations/{reservation}/receipt.pdf", .reservationReceipt, guests: .object(.reservation)),
            pdfRoute("/reservations/{reservation}/invoice.pdf", .reservationInvoice, guests: .object(.reservation)),
            pdfRoute("/organizations/{organization}/ticket-invoices/{number}/invoice.pdf", .printedTicketInvoice),
            pdfRoute("/tickets/{ticket}/ticket.pdf", .printedTicket, guests: .object(.ticket)),
        ]
    }

    private func pdfRoute(_ path: String, _ route: Endpoint, guests: GuestAccess? = nil) -> PageRoute {
        PageRoute(path, for: .users, guests: guests) { call in
            guard let respond = pdfRoutes[route.path]?.respond else { throw Problem.notFound() }
            // The routes below `/v1/organizations` name this parameter `id`.
            var context = call.context
            if route.path.hasPrefix("/v1/organizations/{id}") {
                context.coreContext.parameters["id"] = call.part("organization")[...]
            }
            return .other(try await respond(call.request, context, dependencies))
        }
    }
}
