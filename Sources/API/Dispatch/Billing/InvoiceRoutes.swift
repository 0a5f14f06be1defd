import APIGiving
import APIPageFramework
package import APIRequestHandling
package import APISiteServices
import DomainDispatch
import HTTPTypes
import Hummingbird
import KVStore
import NIOCore
import PDF

/// Invoices and credit notes as JSON, as a page to print and as PDF.
package struct InvoiceRoutes: PlatformRouteGroup {
    package static let title = "Invoices"
    package static let about = """
        A paid order has an invoice, and each of its refunds a credit note. They share one sequence of numbers for each \
        organization and year, which has gaps only after a restore or a recovery. Documents never change, and are in \
        the caller's notification language.
        """
    package static let problems: [ProblemKind] = []

    private static let year = QueryParameter<IntegerRule>(
        "year",
        .integer(1970...9_999),
        "In UTC. By default, all years."
    )

    private let invoices: Invoices
    private let platform: Platform
    private let printer: PDFRoutes

    package init(_ services: APIServices, _ platform: Platform) {
        invoices = platform.invoices
        self.platform = platform
        printer = PDFRoutes(services, platform)
    }

    package var routes: [Route] {
        [
            Route(
                .invoice,
                "Returns an invoice or a credit note. For the order's parties and managers.",
                details: "`Accept: text/html` returns a page to print, and `Accept: application/pdf` a PDF file.",
                for: .users(foreign: 404),
                query: [PDFRoutes.size],
                reply: Self.negotiated,
                problems: [PDFRoutes.noFonts]
            ) { call in
                let view = try await invoices.invoice(call.id("invoice"), for: call.actor())
                switch InvoiceFormat(accept: call.request.headers[.accept]) {
                case .json: return .json(view)
                case .pdf: return .pdf(try await pdf(view.invoice, call))
                case .html:
                    let document = try await document(view.invoice, for: call.user())
                    return .html(
                        InvoicePage(document: document, isTestMode: await platform.payments.ledger.isTestMode).html
                    )
                }
            },
            Route(
                .invoicePDF,
                "Returns an invoice or a credit note as a PDF file. For the order's parties and managers.",
                for: .users(foreign: 404),
                query: [PDFRoutes.size],
                reply: .paper,
                problems: [PDFRoutes.noFonts]
            ) { call in
                try await pdf(invoices.invoice(call.id("invoice"), for: call.actor()).invoice, call)
            },
            Route(
                .get("/v1/organizations/{id}/invoices"),
                "Lists an organization's invoices and credit notes, highest number first. For managers.",
                for: .users(foreign: 404),
                query: [Self.year],
                reply: .page(BillSchemas.invoice)
            ) { call in
                let year = try call.parameter(Self.year).map { Int($0) }
                return try await invoices.list(of: call.id("id"), year: year, for: call.actor(), call.page)
            },
        ]
    }

    private func pdf(_ invoice: Invoice, _ call: Call<Void>) async throws -> PDFFile {
        let size = try call.parameter(PDFRoutes.size) ?? PaperSize(defaultFor: invoice.bill.currency)
        let document = try await document(invoice, for: call.user()).document(size)
        return try await printer.print(document, as: "\(invoice.kindName)-\(invoice.number)", call.context)
    }

    private func document(_ invoice: Invoice, for reader: UserID) async throws -> InvoiceDocument {
        let bill = invoice.bill
        var amounts = InvoiceDocument.Amounts(total: Amount(bill.money))
        amounts.baseFee = bill.baseFee
        amounts.time = bill.time
        amounts.surcharge = bill.surcharge
        amounts.discount = bill.discount
        amounts.tax = bill.tax
        amounts.tip = bill.tip
        let preferred = try await platform.notifications.inbox.language(of: reader)
        let language = PageLanguage.negotiated ?? preferred
        let letterhead = try await platform.letterheads.printable(
            invoice.letterhead ?? Letterhead(nil),
            in: .init(language)
        )
        var document = InvoiceDocument(amounts, on: letterhead, in: DocumentLanguage(language))
        document.timeZone = invoice.letterhead?.timeZone
        document.number = invoice.number.description
        document.corrects = invoice.correction?.number.description
        document.seller = invoice.sellerName
        document.buyer = invoice.buyerName
        document.order = invoice.order.description
        document.service = invoice.serviceName
        document.issuedAt = Int64(invoice.issuedAt.milliseconds)
        document.servedAt = Int64(invoice.servedAt.milliseconds)
        document.minutes = invoice.minutes
        document.taxBasisPoints = invoice.taxBasisPoints
        document.source =
            switch invoice.paidBy {
            case .wallet: .wallet
            case .card: invoice.gatewayMethod.map { .other($0.title) } ?? .card
            case .cash: .cash
            case .nothing: nil
            }
        return document
    }

    // MARK: Content negotiation

    private enum Content: Sendable {
        case json(InvoiceView)
        case html(String)
        case pdf(PDFFile)
    }

    private static var negotiated: Reply<Content> {
        let json = Reply<InvoiceView>.value(BillSchemas.invoice)
        let pdf = Reply<PDFFile>.paper
        let page = ResponseDescription(
            status: 200,
            about: "A page to print.",
            schema: .string(),
            mediaType: "text/html"
        )
        return Reply(json.responses + [page] + pdf.responses) { content, context in
            var response: Response
            switch content {
            case .json(let view): response = try json.response(view, context)
            case .pdf(let file): response = try pdf.response(file, context)
            case .html(let text):
                let body = try ResponseBody.counted(ByteBuffer(string: text), against: context.budget)
                response = Response(status: .ok, headers: InvoicePage.headers, body: body)
            }
            response.headers[.vary] = "Accept"
            return response
        }
    }
}

/// The media types of an invoice.
enum InvoiceFormat: String {
    case json = "application/json"
    case html = "text/html"
    case pdf = "application/pdf"

    /// Chooses the named type with the highest weight (RFC 9110, section 12.5.1), the first of equals, or else JSON.
    init(accept: String?) {
        var best: (format: InvoiceFormat, weight: Double) = (.json, 0)
        for range in (accept ?? "").lowercased().filter({ !$0.isWhitespace }).split(separator: ",") {
            let parts = range.split(separator: ";")
            guard let format = parts.first.flatMap({ InvoiceFormat(rawValue: String($0)) }) else { continue }
            let weight = parts.first { $0.hasPrefix("q=") }.flatMap { Double($0.dropFirst(2)) } ?? 1
            if weight > best.weight { best = (format, weight) }
        }
        self = best.format
    }
}
