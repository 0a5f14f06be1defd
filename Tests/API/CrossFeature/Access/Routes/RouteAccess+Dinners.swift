import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

extension RouteAccess.Part {
    private static let ofEvents = [
        "POST staff-orders", "GET sales", "GET offline-sales", "POST offline-sales/:reservation/return",
        "POST offline-sales/:reservation/void",
        "GET seating", "POST tables", "DELETE tables/:table", "POST seats", "PUT parties/:reservation/table",
        "PUT parties/:reservation/paddle",
        "POST paddles", "POST copies", "POST commitments", "GET commitments", "POST commitments/:commitment/undo",
        "POST commitments/:commitment/write-off", "POST commitments/:commitment/reopen",
        "POST commitment-payments", "POST commitment-links", "GET commitments/export",
        "GET raise-levels", "PUT raise-levels", "GET promisers", "PUT promisers/:promiser/address",
        "GET promisers/:promiser/likely-gifts", "POST promisers/:promiser/attached-gifts",
        "DELETE promisers/:promiser/attached-gifts/:gift",
    ].map { $0.replacing(" ", with: " /v1/events/:event/") }

    private static let ofParties = [
        "POST offline-payment", "GET sale", "PUT billing", "POST payment-reminder", "GET invoice", "GET commitments",
        "PUT commitments/consent", "POST commitments/payment",
    ]
    .map { $0.replacing(" ", with: " /v1/reservations/:reservation/") }

    private static let ofPromisers = ["GET commitments", "PUT commitments/consent", "POST commitments/payment"]
        .map { $0.replacing(" ", with: " /v1/promisers/:promiser/") }

    static let dinners = Self(
        table: (ofEvents + ofParties + ofPromisers).reduce(into: ["GET /v1/events/:event/paddle-raise": .optionalToken])
        {
            $0[$1] = .users(foreign: 404)
        },
        bodies: [
            "PUT /v1/events/:event/raise-levels": #"{"levels": [500]}"#,
            "PUT /v1/events/:event/promisers/:promiser/address": #"{"email": "bea@example.org"}"#,
            "POST /v1/events/:event/promisers/:promiser/attached-gifts": #"{"giftId": "5"}"#,
            "PUT /v1/promisers/:promiser/commitments/consent": #"{"showName": true}"#,
            "POST /v1/promisers/:promiser/commitments/payment":
                #"{"amount": 100, "source": {"type": "card", "token": "tok_ok"}}"#,
            "POST /v1/events/:event/staff-orders": #"{"ticketTypeId": "5", "name": "Berta", "payment": "free"}"#,
            "POST /v1/events/:event/offline-sales/:reservation/return": #"{"date": "2020-01-01"}"#,
            "POST /v1/events/:event/tables": #"{"tables": [{"number": 2, "size": 8}]}"#,
            "POST /v1/events/:event/seats": #"{"seats": [{"ticketId": "5"}]}"#,
            "PUT /v1/events/:event/parties/:reservation/paddle": #"{"paddle": 2}"#,
            "POST /v1/events/:event/commitments": #"{"paddle": 1, "amount": 200}"#,
            "POST /v1/events/:event/commitment-payments":
                #"{"commitmentIds": ["5"], "method": "cash", "date": "2020-01-01"}"#,
            "POST /v1/reservations/:reservation/offline-payment": #"{"method": "cash", "date": "2020-01-01"}"#,
            "PUT /v1/reservations/:reservation/commitments/consent": #"{"showName": true}"#,
            "POST /v1/reservations/:reservation/commitments/payment":
                #"{"amount": 100, "source": {"type": "card", "token": "tok_ok"}}"#,
        ],
        loggedReads: ["GET /v1/events/:event/commitments/export"]
    ) { user, client, ids in
        let event = "/v1/events/\(ids["events"] ?? "")"
        let party = ids["reservations"] ?? ""
        ids["parties"] = party
        ids["promisers"] = party
        ids["tables"] = "1"
        _ = try await client.send(.post, event + "/tables", as: user, body: #"{"tables": [{"number": 1, "size": 8}]}"#)
        _ = try await client.send(.put, event + "/parties/\(party)/paddle", as: user, body: #"{"paddle": 1}"#)
        let entered = try await client.send(
            .post,
            event + "/commitments",
            as: user,
            body: #"{"paddle": 1, "amount": 100}"#
        )
        let commitment: String = try require(entered.json["id"].string, "\(entered.text)")
        ids["commitments"] = commitment
        let order =
            #"{"ticketTypeId": "\#(ids["ticket-types"] ?? "")", "name": "Bea", "payment": "cash", "amount": 100, "allowExcess": true, "date": "2020-01-01"}"#
        let sold = try await client.postOnce(event + "/staff-orders", order, as: user)
        let sale: String = try require(sold.json["id"].string, "\(sold.text)")
        ids["offline-sales"] = sale
    }
}
