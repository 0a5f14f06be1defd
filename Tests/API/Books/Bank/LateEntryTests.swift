import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

/// Staff record money after its bank line has been booked as a gift.
@Suite struct LateEntryTests {
    enum Entry: CaseIterable {
        case gift, giftUnderAnotherName, order, paidGuest, promise, deposit
    }

    private static func order(_ payment: String, _ scene: TreasurerScene) async throws -> String {
        let event = "/v1/events/\(scene.event)"
        let type = try await scene.create(event + "/ticket-types", #"{"name": "Seat", "price": 10000}"#)
        let date = payment == "transfer" ? #", "date": "2031-03-05""# : ""
        let body = #"{"ticketTypeId": "\#(type)", "name": "Zoë Nair", "payment": "\#(payment)"\#(date)}"#
        return try await scene.create(event + "/staff-orders", body)
    }

    private static func record(_ entry: Entry, _ scene: TreasurerScene) async throws {
        let event = "/v1/events/\(scene.event)"
        let transfer = #""amount": 10000, "date": "2031-03-05", "method": "transfer""#
        switch entry {
        case .gift: try await scene.recordTransfer(10_000, from: "Tom Shaw")
        case .giftUnderAnotherName: try await scene.recordTransfer(10_000, from: "Shaw Roofing")
        case .order:
            try await scene.create("/v1/reservations/\(order("invoice", scene))/offline-payment", "{\(transfer)}")
        case .paidGuest: _ = try await order("transfer", scene)
        case .promise:
            let party = try await order("free", scene)
            try await scene.json(.put, event + "/parties/\(party)/paddle", #"{"paddle": 113}"#)
            try await scene.create(event + "/commitments", #"{"paddle": 113, "amount": 10000}"#)
            try await scene.create(event + "/commitment-payments", #"{"promiserId": "\#(party)", \#(transfer)}"#)
        case .deposit: _ = try await scene.deposit([scene.cheque(10_000)])
        }
    }

    @Test(arguments: Entry.allCases)
    func theDuplicateRemainsUntilItsLineIsDecidedAgain(entry: Entry) async throws {
        try await TreasurerScene.run { scene in
            let rows = ["2031-03-10,Tom Shaw,,100.00,,200.00", "2031-02-06,Mia Roy,,100.00,,100.00"]
            let upload = try await scene.confirmStatement(scene.previewStatement(rows))
            try await Self.record(entry, scene)
            var table = try await scene.bankTable()
            expectEqual(table.unexplained.count, 1)
            let gifts = try await scene.validGifts().count

            _ = try await table.browser.send(
                table.browser.open(scene.importPage(upload) + "/decisions").reopeningForm()
            )
            try await table.reload()
            let row = try require(table.rows.first)
            table.set("decision", of: row, to: row.options.first { $0.text.hasPrefix("Recorded") }?.value)
            try await table.confirm()
            expectEmpty(table.rows)
            expectEmpty(table.unexplained)
            try await expectEqual(scene.validGifts().count, gifts - 1)
        }
    }
}
