import Domain
import HTTPTypes
import KVStore
import TestAssertions
import Testing

@testable import APIRequestHandling
@testable import APISiteServices
@testable import APITestSupport
@testable import DomainDonors

extension RouteAccess.Part {
    private static let donorRoutes =
        [
            "GET gifts", "GET gifts.csv", "GET donors", "GET donors.csv", "GET donors/:donor", "POST offline-gifts",
            "GET offline-gifts/:gift", "POST offline-gifts/:gift/void", "GET offline-gifts/:gift/receipt",
            "POST offline-gifts/:gift/cause", "POST offline-gifts/:gift/refunds",
            "POST offline-gifts/:gift/remove-refund", "GET offline-payments/:payment",
            "POST offline-payments/:payment/correct", "POST offline-payments/:payment/bounce",
            "POST offline-payments/:payment/refunds",
            "POST contacts", "GET contacts/:contact", "PATCH contacts/:contact", "DELETE contacts/:contact",
            "GET imports", "POST imports", "GET messages", "POST messages", "GET messages/:message",
            "DELETE messages/:message", "GET duplicate-donors", "GET donors/:donor/profile", "PATCH donors/:donor",
            "POST donors/:donor/merge", "POST donors/:donor/separate", "DELETE donors/:donor/recurring-gifts/:gift",
            "GET recurring-gifts", "GET recurring-gifts/:transaction", "PATCH recurring-gifts/:transaction",
            "DELETE recurring-gifts/:transaction",
            "POST gifts/:gift/move", "PUT offline-gifts/:gift/tax-terms",
            "GET donors/:donor/export", "DELETE donors/:donor",
        ].map { $0.replacing(" ", with: " /v1/organizations/:id/") } + [
            "GET /v1/imports/:import", "PATCH /v1/imports/:import", "DELETE /v1/imports/:import",
            "POST /v1/imports/:import/confirm", "POST /v1/imports/:import/undo", "GET /v1/imports/:import/rows",
            "GET /v1/imports/:import/decisions", "PUT /v1/imports/:import/decisions/:line",
        ]

    static let donors = Self(
        table: Dictionary(uniqueKeysWithValues: donorRoutes.map { ($0, RouteAccess.users(foreign: 404)) }),
        bodies: [
            "PUT /v1/imports/:import/decisions/:line": #"{"decision": "ignored"}"#,
            "POST /v1/organizations/:id/offline-gifts":
                #"{"eventId": "5", "amount": 1, "date": "2020-01-01", "method": "cash"}"#,
            "POST /v1/organizations/:id/donors/:donor/merge": #"{"donorId": "5"}"#,
            "POST /v1/organizations/:id/donors/:donor/separate": #"{"donorId": "5"}"#,
            "POST /v1/organizations/:id/gifts/:gift/move": #"{"donorId": "5"}"#,
            "PUT /v1/organizations/:id/offline-gifts/:gift/tax-terms": "{}",
            "POST /v1/organizations/:id/offline-gifts/:gift/cause": #"{"eventId": "5"}"#,
            "POST /v1/organizations/:id/offline-gifts/:gift/refunds": #"{"amount": 1, "date": "2020-01-01"}"#,
            "POST /v1/organizations/:id/offline-payments/:payment/correct": #"{"amount": 2}"#,
            "POST /v1/organizations/:id/offline-payments/:payment/bounce": #"{"date": "2020-01-01"}"#,
            "POST /v1/organizations/:id/offline-payments/:payment/refunds": #"{"amount": 1, "date": "2020-01-01"}"#,
            "POST /v1/organizations/:id/contacts": #"{"name": "A"}"#,
            "POST /v1/organizations/:id/messages": #"{"audience": "donors", "subject": "A", "text": "B"}"#,
        ],
        loggedReads: [
            "GET /v1/organizations/:id/gifts.csv", "GET /v1/organizations/:id/donors.csv",
            "GET /v1/organizations/:id/donors/:donor/export",
        ]
    ) { user, client, ids in
        let organization = try require(ids["organizations"])
        let platform = try require(client.platform)
        let root = "/v1/organizations/\(organization)"
        let cause = #"{"name": "A", "currency": "USD", "organizationId": "\#(organization)"}"#
        let event = try require(try await client.send(.post, "/v1/events", as: user, body: cause).json["id"].string)
        let body =
            #"{"eventId": "\#(event)", "amount": 1, "date": "2020-01-01", "method": "cash", "donor": {"name": "A"}}"#
        let gift = try await client.send(.post, root + "/offline-gifts", as: user, body: body).json
        ids["offline-gifts"] = gift["id"].string
        ids["offline-payments"] = gift["id"].string
        ids["gifts"] = gift["id"].string
        ids["contacts"] = gift["contactId"].string
        ids["donors"] = gift["contactId"].string
        let series = """
            {"allocations": [{"eventId": "\(event)", "amount": 2}], "currency": "USD", "source": {"type": "wallet"}, \
            "interval": "yearly", "anonymous": true}
            """
        let headers: HTTPFields = [.authorization: user.authorization, .idempotencyKey: "received"]
        _ = try await client.send(.post, "/v1/recurring-gifts", headers, body: series)
        let received = try await client.send(.get, root + "/recurring-gifts", as: user).json
        ids["recurring-transactions"] = received["items"][0]["transactionId"].string
        let file = "name,amount,date\nA,1,2020-01-01\n"
        ids["imports"] = try await client.send(.post, root + "/imports?eventId=\(event)", as: user, body: file).json[
            "id"
        ].string

        // This server has no mail, so the route would refuse the message.
        let message = OrganizerMessage(
            OrganizerMessageID(5),
            .init(audience: .donors, event: nil, subject: "A", text: "B"),
            of: try require(OrganizationID(organization)),
            by: try require(UserID(user.id)),
            at: Instant(milliseconds: 1)
        )
        ids["messages"] = message.id.description
        _ = try await platform.services.database.transact { $0.put(message, at: message.key) }
    }
}
