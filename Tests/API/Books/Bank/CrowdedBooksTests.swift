import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import APITestSupport
@testable import DomainCore

/// Many similar records neither hide the right one nor slow the search for it.
@Suite struct CrowdedBooksTests {
    private static let header = "Transaction ID,Name,Amount,Date,Method"

    @Test(arguments: [("J. Smith", "John Smith"), ("John Smith", "J Smith"), ("Dr Juergen Smith", "Jurgen Smith")])
    func anOnlineGiftIsFoundAmongManyNamesakes(donor: String, payer: String) async throws {
        try await TreasurerScene.run { scene in
            let version = try await scene.client.send(.get, "/v1/users/me", as: scene.dora).headers[.eTag]
            let name = #"{"name": "\#(donor)"}"#
            _ = try await scene.client.send(.patch, "/v1/users/me", as: scene.dora, ifMatch: version, body: name)
            try await scene.give(5_000)
            let letters = Array("bcdfghk")
            let syllables = letters.flatMap { first in letters.map { "\(first)i\($0)" } }
            let namesakes = letters.flatMap { last in syllables.map { ",K\($0)i\(last) Smith,1,2031-01-05,cheque" } }
            try await scene.create(scene.previewStatement(namesakes, header: Self.header) + "/confirm")

            let upload = try await scene.previewStatement([",\(payer),50,2031-03-10,cheque"], header: Self.header)
            try await expectEqual(scene.openQuestions(of: upload).map(\.topic), ["probablyKnown"])
            let table = try await scene.bankTable(with: ["2031-03-10,\(payer),,70.00,,"])
            try require(table.rows.first).html.expect(has: "A new gift from " + donor)
        }
    }

    @Test func aLineSaysHowManyPaymentsAndDonorsAreNotOffered() async throws {
        try await TreasurerScene.run { scene in
            for _ in 1...15 { try await scene.recordTransfer(2_000, from: "Ada Alder") }
            for name in ["John", "Jane", "Jack", "Jill", "Joan", "Jim"] {
                try await scene.recordTransfer(100, from: name + " Smith", on: "2030-01-05")
            }
            let table = try await scene.bankTable(with: ["2031-03-05,J Smith,,20.00,,"])
            table.page.text.expect(has: "Not offered: 3 more payments of this amount.", "Not offered: 1 more donor ")
        }
    }

    @Test func giftsOfTheSameAmountDoNotHideADepositFromABookedLine() async throws {
        try await TreasurerScene.run { scene in
            let upload = try await scene.confirmStatement(scene.previewStatement(["2031-03-09,Tom Shaw,,100.00,,"]))
            for _ in 1...10 { try await scene.recordTransfer(10_000, from: "Ada Alder", on: "2031-03-09") }
            _ = try await scene.deposit([scene.cheque(10_000)])
            let decision = try await scene.json(.get, upload + "/decisions")["items"][0]
            expectEqual(decision["alternatives"][0]["kind"].string, "deposit")
        }
    }

    @Test func anOldPaidOrderCostsOnlyOneReadOfItsPaymentAndItsInvoice() async throws {
        try await TreasurerScene.run { scene in
            let event = "/v1/events/\(scene.event)"
            let type = try await scene.create(event + "/ticket-types", #"{"name": "Seat", "price": 8000}"#)
            let order = #"{"ticketTypeId": "\#(type)", "name": "Ben Birch", "payment": "invoice", "address": "Quay"}"#
            for _ in 1...10 {
                let id = try await scene.create(event + "/staff-orders", order)
                let payment = #"{"amount": 8000, "date": "2030-01-05", "method": "transfer"}"#
                try await scene.create("/v1/reservations/\(id)/offline-payment", payment)
            }
            let line = "2031-03-05,Tom Shaw,,20.00,,"
            let table = try await scene.bankTable(with: [line])
            let page = try await Self.orderRows(in: scene) { _ = try await table.browser.open(table.path) }
            // One further row shows that a list is not empty.
            expectEqual(page, ["offline-sales": 11, "ticket-invoices": 11])
            let file = Self.header + "\n,Mia Roy,5,2031-03-05,cheque"
            let preview = try await Self.orderRows(in: scene) {
                _ = try await scene.post(scene.uri + "/imports?eventId=\(scene.event)", file)
            }
            expectEqual(preview["reservations"], nil)
        }
    }

    /// Counts the rows that some work reads from the tables of orders, by table.
    private static func orderRows(
        in scene: TreasurerScene,
        _ work: @Sendable () async throws -> Void
    ) async throws -> [String: Int] {
        let catalog = TableCatalog(Capabilities.all)
        var counts: [String: Int] = [:]
        for trip in try await scene.server.backend.trips({ try await work() }) {
            switch trip {
            case .read(let keys), .scan(_, let keys): for key in keys { counts[catalog.name(of: key), default: 0] += 1 }
            case .commit: break
            }
        }
        return counts.filter { ["offline-sales", "ticket-invoices", "reservations"].contains($0.key) }
    }
}
