import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

@Suite struct ClientDisclosureTests {
    private static let details = #", "address": "Zebra Street", "recipient": "Mrs Zebra", "note": "Zebra 4711""#

    @Test func aReleasedAssociateNoLongerReadsTheAddressOrTheNote() async throws {
        try await DispatchScene.run { api in
            let order = try await api.finishedOrder(api.service(), minutes: 1, Self.details)
            expect(try await api.get(order, as: api.alan).text.contains("Zebra"))
            try await api.post(order + "/cash", as: api.alan, #"{"received": true}"#)
            for path in [order, "/v1/orders", "/v1/associates/me", "/v1/notifications", "/v1/users/me/export"] {
                let response = try await api.get(path, as: api.alan)
                expectEqual(response.status, 200, "\(path)")
                expectNotContains(response.text, "Zebra", "\(path)")
            }
            for user in [api.rita, api.mia] { expect(try await api.get(order, as: user).text.contains("Zebra")) }

            let member = "\(api.organization)/members/\(api.alan.id)"
            _ = try await api.client.send(.put, member, as: api.mia, body: #"{"role": "manager"}"#)
            expect(try await api.get(order, as: api.alan).text.contains("Zebra"))
        }
    }

    @Test func aRemovedAssociateLosesTheDetailsAtOnceAndTheClientsName() async throws {
        try await DispatchScene.run { api in
            let order = try await api.finishedOrder(api.service(), minutes: 1, Self.details)
            _ = try await api.client.send(.delete, "\(api.organization)/associates/\(api.alan.id)", as: api.mia)
            let seen = try await api.get(order, as: api.alan)
            expectEqual(seen.json["releasedAt"], .null)
            expectNotContains(seen.text, "Zebra")
            expectEqual(seen.json["requester"]["name"].string, "[withheld]")

            try await api.post(order + "/cash", as: api.alan, #"{"received": true}"#)
            let closed = try await api.get(order, as: api.rita).json
            let invoice = "/v1/invoices/" + (try require(closed["invoiceId"].string))
            try await expectEqual(api.get(invoice, as: api.alan).json["buyer"]["name"].string, "[withheld]")
            try await expectEqual(api.get(invoice, as: api.mia).json["buyer"]["name"], closed["requester"]["name"])
            try await api.post(order + "/refunds", as: api.mia, #"{"amount": 100}"#)
            let refunds = try await api.get(order + "/refunds", as: api.alan).text
            expectContains(refunds, "[withheld]")
            expectNotContains(refunds, "of rita")
        }
    }
}
