import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainDispatch
import HTTPTypes
import Hummingbird
import KVStore

/// Invoices and credit notes: an organization's list, and the API's documents for browser sessions.
struct InvoicePages: PlatformPageGroup {
    private let platform: Platform
    private let documents: [Route]
    private let dependencies: RouteDependencies

    init(_ services: PageServices, _ platform: Platform) {
        self.platform = platform
        documents = InvoiceRoutes(services.api, platform).routes
        dependencies = RouteDependencies(bodies: services.bodies, timestamps: nil)
    }

    var routes: [PageRoute] {
        [
            PageRoute(DispatchDesk.List.invoices.pattern, for: .users, show: showAll),
            PageRoute("/invoices/{invoice}", for: .users, show: show).sharedWithManagers { call in
                try await platform.invoices.seller(of: call.id("invoice"))
            },
            document("/invoices/{invoice}/print", .invoice),
            document("/invoices/{invoice}/invoice.pdf", .invoicePDF),
        ]
    }

    private func document(_ path: String, _ endpoint: Endpoint) -> PageRoute {
        PageRoute(path, for: .users) { call in
            guard let respond = documents.first(where: { $0.operation.path == endpoint.path })?.respond else {
                throw Problem.notFound()
            }
            return .other(try await respond(call.request, call.context, dependencies))
        }
    }

    private struct View: Sendable {
        let heading: String
        let path: String
        let order: String
        let facts: FactList
        let bill: FactList
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let invoice = try await platform.invoices.invoice(call.id("invoice"), for: call.actor()).invoice
        let money = { Money($0, invoice.bill.currency) }
        var facts = FactList()
        facts.add(tr("From"), invoice.sellerName)
        facts.add(tr("To"), invoice.buyerName)
        facts.add(tr("Service"), invoice.serviceName)
        facts.add(tr("Issued"), at: invoice.issuedAt, now: platform.services.now)
        facts.add(tr("Corrects invoice"), invoice.correction?.number.description)
        facts.add(tr("Paid by"), invoice.paymentMethod)
        var bill = FactList()
        bill.add(invoice.minutes == nil ? tr("Cancellation fee") : tr("Base fee"), money(invoice.bill.baseFee))
        bill.add(tr("Time, \(DispatchText.duration(minutes: invoice.minutes ?? 0))"), money(invoice.bill.time))
        bill.addAdjustments(of: invoice.bill, taxBasisPoints: invoice.taxBasisPoints)
        bill.add(invoice.correction == nil ? tr("Paid") : tr("Refunded"), invoice.bill.money, isSum: true)
        let view = View(
            heading: invoice.heading,
            path: invoice.page,
            order: invoice.order.page,
            facts: facts,
            bill: bill
        )
        return .page("invoice", view, title: view.heading)
    }

    @Sendable private func showAll(_ call: PageCall) async throws -> PageReply {
        let desk = try await DispatchDesk(.invoices, call, platform)
        let actor = try call.actor()
        let now = platform.services.now
        let invoices = platform.invoices
        let current = TimeText.parts(now).date.year
        let year = call.query["year"].flatMap { Int($0) }.flatMap { (1970...9_999).contains($0) ? $0 : nil }
        let page = try await invoices.list(of: desk.organization, year: year, for: actor, call.page(limit: 50))
        let all = MenuLink(address: desk.path, text: "All years", isCurrent: year == nil)
        let years = (min(desk.firstYear, current)...current).reversed().map {
            MenuLink(address: "\(desk.path)?year=\($0)", text: "\($0)", isCurrent: $0 == year)
        }
        return DispatchListView(
            desk: desk,
            heading: "Invoices",
            filters: [all] + years,
            rows: page.items.map { DispatchRow($0.invoice, now: now) },
            none: "There are no invoices. An invoice is issued when an order is paid.",
            more: call.next(page, keeping: "\(desk.path)?year=\(year.map { "\($0)" } ?? "all")")
        ).reply
    }
}

extension Invoice {
    fileprivate var heading: String {
        correction == nil ? tr("Invoice \(number.description)") : tr("Credit note \(number.description)")
    }
    fileprivate var page: String { "/invoices/\(id)" }

    fileprivate var paymentMethod: String? {
        switch paidBy {
        case .wallet: tr("Wallet")
        case .card: gatewayMethod?.title ?? tr("Card")
        case .cash: tr("Cash")
        case .nothing: nil
        }
    }
}

extension DispatchRow {
    init(_ invoice: Invoice, now: Instant) {
        self.init(
            href: invoice.page,
            name: invoice.heading,
            detail: invoice.buyerName,
            time: Moment(invoice.issuedAt, now: now)
        )
        let total = invoice.bill.total
        amount = MoneyText.exact(Money(invoice.correction == nil ? total : -total, invoice.bill.currency))
    }
}
