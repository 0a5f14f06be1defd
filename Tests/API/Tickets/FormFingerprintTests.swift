import APIRequestHandling
import Domain
import HTTPTypes
import NIOCore
import TestAssertions
import Testing

@testable import APITestSupport

/// A form that is sent again after an upgrade must find the request that the earlier release stored. Never change the
/// expected texts.
@Suite struct FormFingerprintTests {
    /// Sends a form, and returns whether a request with this fingerprint is stored.
    private func sending(
        _ typed: [String: String],
        on page: String,
        stores fingerprint: String,
        for route: String,
        _ scene: CharityScene
    ) async throws -> Bool {
        let browser = try await scene.browser(scene.owner)
        let form = try await browser.open("/organize/\(scene.event)/\(page)").form()
        let attempt = try require(form.fields["attempt"])
        let sent = try await browser.send(form, typed)
        try requireComparison(sent.status, ==, 200, "\(sent.text)")
        let digest = BodyDigest.of(try JSONParser.parse(ByteBuffer(string: fingerprint)))
        let key = RequestKey(
            caller: UserID(1),
            route: "POST /v1/events/\(scene.event)/\(route)",
            key: attempt + "." + Base64.encodeForAddresses(Array(digest.prefix(9))),
            fingerprint: digest
        )
        return try await scene.get(OutcomeURL.path(key)).json["status"].string == "completed"
    }

    @Test func promoCodesKeepTheirFingerprints() async throws {
        let few = ["code": "A", "percent": "5"]
        let all = ["code": " B ", "percent": "9", "limit": "3", "budget": "7.5"]
        let changes = ["percent": "20", "limit": "", "endsAt": "2031-09-20T18:00"]
        let cases = [
            (few, "codes", #"["A","5","",""]"#, "promo-codes"),
            (all, "codes", #"["B","9","3","7.5"]"#, "promo-codes"),
            (changes, "codes/edit?code=B", #"["B","20","","","7.50","2031-09-20T18:00"]"#, "promo-codes/replace"),
            (["limit": "4"], "codes/edit?code=C", #"["C","","2","4","",""]"#, "promo-codes/replace"),
        ]
        try await CharityScene.run { scene in
            _ = try await scene.post("/v1/events/\(scene.event)/promo-codes", #"{"code": "C", "amountOff": 200}"#)
            for (typed, page, fingerprint, route) in cases {
                expect(try await sending(typed, on: page, stores: fingerprint, for: route, scene))
            }
            expect(try await !sending(changes, on: "codes/edit?code=A", stores: "[]", for: cases[2].3, scene))
        }
    }

    @Test func ticketTypesKeepTheirFingerprints() async throws {
        let all = [
            "name": "Table", "price": "12.50", "admits": "8", "quantity": "40", "blocked": "2", "perUser": "3",
            "valueReceived": "0", "saleStartsAt": "2031-09-01T10:00", "saleEndsAt": "2031-09-02T10:00",
            "refundableUntil": "2031-09-03T10:00",
        ]
        let times = #""2031-09-01T10:00:00.000Z","2031-09-02T10:00:00.000Z","2031-09-03T10:00:00.000Z""#
        let cases = [
            (["name": "Seat", "perUser": ""], #"["Seat",true,0,-1,0,10,null,null,null]"#),
            (all, #"["Table",true,1250,40,2,3,0,-8,\#(times)]"#),
        ]
        try await CharityScene.run { scene in
            for (typed, fingerprint) in cases {
                expect(try await sending(typed, on: "tickets/new", stores: fingerprint, for: "ticket-types", scene))
            }
        }
    }
}
