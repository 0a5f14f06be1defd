import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

/// Staff record money on a page after its bank line has been booked as a gift.
@Suite struct LateEntryTests {
    private static let warning = "it counts twice until you say so"
    private static let transfer = ["method": "transfer", "date": "2031-03-05", "amount": "100"]

    private static func afterImport(
        _ script: @Sendable (TreasurerScene, Browser, _ decisions: String) async throws -> Void
    ) async throws {
        try await TreasurerScene.run { scene in
            let rows = ["2031-03-06,Tom Shaw,,100.00,,100.00", "2031-02-06,Mia Roy,,100.00,,0.00"]
            let upload = try await scene.confirmStatement(scene.previewStatement(rows))
            try await script(scene, scene.browser(), scene.importPage(upload) + "/decisions")
        }
    }

    private static func order(_ payment: String, _ scene: TreasurerScene) async throws -> String {
        let event = "/v1/events/\(scene.event)"
        let type = try await scene.create(event + "/ticket-types", #"{"name": "Seat", "price": 10000}"#)
        let body = #"{"ticketTypeId": "\#(type)", "name": "Zoë Nair", "payment": "\#(payment)"}"#
        return try await scene.create(event + "/staff-orders", body)
    }

    @Test(arguments: ["Tom Shaw", "Shaw Roofing"], [true, false])
    func aGiftAsksAboutItsLine(name: String, isSame: Bool) async throws {
        try await Self.afterImport { scene, browser, decisions in
            let form = try await browser.open("/organizations/\(scene.organization)/offline-gifts/new").form()
            let page = try await browser.send(form, Self.transfer.merging(["event": scene.event, "name": name]) { $1 })
            page.text.expect(has: Self.warning, "Line 2", lacks: "Line 3")
            let gift = try #require(page.address.split(whereSeparator: "/?".contains).dropLast().last)
            _ = try await browser.send(page.form(decisions), ["decision": isSame ? "recorded gift \(gift)" : "gift"])
            expect(try await scene.validGifts().count == (isSame ? 2 : 3))
            try await browser.open(page.address).text.expect(lacks: Self.warning)
        }
    }

    @Test func anotherDonorsChequeAsksNothing() async throws {
        try await Self.afterImport { scene, browser, _ in
            let path = try await "/organizations/\(scene.organization)/offline-gifts/" + scene.cheque(10_000)
            try await browser.open(path).text.expect(lacks: Self.warning)
        }
    }

    @Test func aGiftIsAskedAboutAfterManyLaterLines() async throws {
        try await Self.afterImport { scene, browser, _ in
            let later = (1...200).map { "2031-03-09,Ada Alder,,0.\($0 % 90 + 10),,\(100 + $0).00" }
            try await scene.confirmStatement(scene.previewStatement(later))
            let gift = try await scene.recordTransfer(10_000, from: "Mia Roy", on: "2031-02-05").gift
            try await browser.open("/organizations/\(scene.organization)/offline-gifts/\(gift)").text
                .expect(has: Self.warning, "Line 3")
        }
    }

    @Test func aPaymentOfAnOrderAsksAboutItsLine() async throws {
        try await Self.afterImport { scene, browser, decisions in
            let order = try await Self.order("invoice", scene)
            let form = try await browser.open("/organize/\(scene.event)/sales/\(order)/payment").form()
            let page = try await browser.send(form, Self.transfer)
            page.text.expect(has: Self.warning, "Line 2", lacks: "Line 3")
            _ = try await browser.send(page.form(decisions), ["decision": "recorded sale \(order)"])
            expect(try await scene.validGifts() == ["Mia Roy 10000"])
        }
    }

    @Test func aGuestWhoIsAddedAsPaidAsksAboutTheLine() async throws {
        try await Self.afterImport { scene, browser, _ in
            let type = try await scene.create(
                "/v1/events/\(scene.event)/ticket-types",
                #"{"name": "Seat", "price": 10000}"#
            )
            let form = try await browser.open("/organize/\(scene.event)/guests/new").form()
            let typed = ["name": "Tom Shaw", "ticketTypeId": type, "payment": "transfer", "date": "2031-03-05"]
            try await browser.send(form, typed).text.expect(has: Self.warning, "Line 2")
        }
    }

    @Test func aPaymentOfAPromiseAsksAboutItsLine() async throws {
        try await Self.afterImport { scene, browser, _ in
            let (event, party) = ("/v1/events/\(scene.event)", try await Self.order("free", scene))
            try await scene.json(.put, event + "/parties/\(party)/paddle", #"{"paddle": 113}"#)
            let promise = try await scene.create(event + "/commitments", #"{"paddle": 113, "amount": 10000}"#)
            var form = try await browser.open("/organize/\(scene.event)/commitments/\(party)").form()
            (form.fields["writeOff"], form.fields["commitment-" + promise]) = (nil, "yes")
            try await browser.send(form, Self.transfer).text.expect(has: Self.warning, "Line 2")
        }
    }
}
