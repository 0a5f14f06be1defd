import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

extension RouteAccess.Part {
    private static let registerRoutes = [
        "GET receipts", "GET receipts.csv", "GET receipts/:number", "GET receipts/:number/paper",
        "POST receipts/:number/replace", "POST receipts/:number/resend", "GET gifts/:gift/receipt",
        "GET receipt-settings", "PUT receipt-settings", "GET ticket-invoices", "GET ticket-invoices/:number/paper",
        "GET receipt-signature", "PUT receipt-signature", "DELETE receipt-signature",
        "GET document-corrections", "POST document-corrections/:number/send", "POST document-corrections/:number/done",
    ].map { ($0.replacing(" ", with: " /v1/organizations/:id/"), RouteAccess.users(foreign: 403)) }

    static let receipts = Self(
        table: Dictionary(
            uniqueKeysWithValues: registerRoutes + [("GET /v1/reservations/:reservation/receipt", .users(foreign: 404))]
        ),
        bodies: [
            "POST /v1/organizations/:id/receipts/:number/replace": #"{"name": "B"}"#,
            "POST /v1/organizations/:id/document-corrections/:number/done": "{}",
        ],
        loggedReads: ["GET /v1/organizations/:id/receipts.csv"]
    ) { user, client, ids in
        func make(_ uri: String, _ body: String) async throws -> String {
            try await client.postOnce(uri, body, as: user).requiredID()
        }
        let organization = ids["organizations"] ?? ""
        let event = try await make(
            "/v1/events",
            #"{"name": "A", "currency": "USD", "organizationId": "\#(organization)"}"#
        )
        let type = try await make(
            "/v1/events/\(event)/ticket-types",
            #"{"name": "A", "price": 100, "valueReceived": 1}"#
        )
        _ = try await make("/v1/wallet/top-ups", #"{"amount": 100, "currency": "USD", "source": "tok_ok"}"#)
        let places = #"{"eventId": "\#(event)", "items": [{"ticketTypeId": "\#(type)", "quantity": 1}]}"#
        let sale = try await make("/v1/reservations", places)
        _ = try await make("/v1/reservations/\(sale)/payment", #"{"source": {"type": "wallet"}}"#)
        ids["valued-sale"] = sale
        try await expectEqual(client.send(.put, "/v1/reservations/\(sale)/billing", as: user, body: "{}").status, 200)
        ids["ticket-invoices"] = "INV-000001"
        ids["document-corrections"] = "INV-000001"

        // The first request for a receipt issues it. Later ones must write nothing.
        let root = "/v1/organizations/\(ids["organizations"] ?? "")"
        let gift = root + "/gifts/\(ids["offline-gifts"] ?? "")"
        ids["receipts"] = try await client.send(.get, gift + "/receipt", as: user).json["number"].string
        for uri in ["reservations/\(sale)", "donations/\(ids["donations"] ?? "")", "transactions/\(ids["gift"] ?? "")"]
        {
            try await expectEqual(client.send(.get, "/v1/\(uri)/receipt", as: user).status, 200, "\(uri)")
        }
    }
}
