import APIRequestHandling
import APISiteServices
import DomainDispatch
import HTTPTypes

struct OrderTaxRoutes: SimpleRouteGroup {
    static let title = "Tax on orders"
    static let about = """
        The site keeps the tax that a seller invoices, also that of cash orders. These are its sums for each seller, \
        month and currency. A refund or chargeback counts in the month in which it is made.
        """
    static let problems: [ProblemKind] = []

    private static let year = QueryParameter<IntegerRule>(
        "year",
        .integer(1970...9_999),
        "By default, this year in the seller's time zone, or in UTC for all sellers."
    )

    let platform: Platform

    var routes: [Route] {
        [
            Route(
                .get("/v1/organizations/{id}/order-tax"),
                "Lists the tax that was collected for an organization in a year, oldest month first. For managers.",
                for: .users(foreign: 404),
                query: [Self.year],
                reply: .page(Self.tax)
            ) { call in
                let seller: OrganizationID = try call.id("id")
                return try await list(of: seller, call)
            },
            Route(
                .get("/v1/dispatch/order-tax"),
                "Lists the tax that was collected in a year, by seller and month.",
                for: .admins,
                query: [Self.year],
                reply: .page(Self.tax)
            ) { call in
                try await list(of: nil, call)
            },
        ]
    }

    private func list(of seller: OrganizationID?, _ call: Call<Void>) async throws -> Page<SellerTax> {
        let today = try await platform.invoices.today(of: seller)
        let year = try call.parameter(Self.year).map { Int($0) } ?? today.year
        return try await platform.invoices.tax(of: seller, in: year, for: call.actor(), call.page)
    }

    private static let tax = ResponseSchema<SellerTax>(
        "OrderTax",
        [
            .id("organizationId") { $0.tax.seller },
            .text("organizationName", .orNull) { $0.sellerName },
            .text("month", "Such as `2026-11`, in the seller's time zone.") {
                String($0.tax.month.description.prefix(7))
            },
            .integer("amount", "In minor units. Negative if more was returned than collected.") { $0.tax.money.amount },
            .currency("currency") { $0.tax.money.currency },
        ]
    )
}
