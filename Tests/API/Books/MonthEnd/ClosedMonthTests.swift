import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport
@testable import DomainCharities

@Suite struct ClosedMonthTests {
    private let march = TreasurerScene.march
    private let april = TreasurerScene.april

    @Test func laterCorrectionsAreBookedInTheOpenMonth() async throws {
        try await TreasurerScene.run { scene in
            let donation = try await scene.give(10_000)
            let cheque = try await scene.cheque(500)
            // Still March in New York.
            try await scene.advance(to: "2031-04-01T02:00:00Z")
            try await scene.give(3_000)
            try await scene.advance(to: "2031-04-03T15:00:00Z")
            let draft = try await scene.journal(march)
            try await scene.close("2031-03")
            let closed = try await scene.everything(march)
            expectEqual(closed.last, draft)

            try await scene.refund(1_000, of: donation)
            try await scene.void(cheque)
            let late = try await scene.cheque(700, on: "2031-02-20")
            try await scene.put("/profile", #"{"timeZone": "Europe/Berlin"}"#)
            try await scene.put("/account-codes", #"{"gifts": "4000"}"#)
            let path = "/v1/events/\(scene.event)"
            let version = try await scene.client.send(.get, path, as: scene.tess).headers[.eTag]
            try await expectEqual(
                scene.client.send(.patch, path, as: scene.tess, ifMatch: version, body: #"{"name": "Walls"}"#)
                    .status,
                200
            )

            try await expectEqual(scene.everything(march), closed)
            let expected = [
                JournalRow(bookedOn: "2031-04-01", date: "2031-04-01", debit: "online", amount: "128.70"),
                JournalRow(bookedOn: "2031-04-01", date: "2031-04-01", debit: "undeposited", amount: "5.00"),
                JournalRow(
                    bookedOn: "2031-04-01",
                    date: "2031-03-05",
                    debit: "gifts",
                    credit: "undeposited",
                    amount: "5.00",
                    cause: "Walls"
                ),
                JournalRow(
                    bookedOn: "2031-04-01",
                    date: "2031-02-20",
                    debit: "undeposited",
                    credit: "gifts",
                    amount: "7.00",
                    cause: "Walls"
                ),
                JournalRow(
                    bookedOn: "2031-04-03",
                    date: "2031-04-03",
                    debit: "refunds",
                    credit: "online",
                    amount: "10.00",
                    cause: "Walls"
                ),
                JournalRow(bookedOn: "2031-04-30", date: "2031-04-30", debit: "online", amount: "118.70"),
                JournalRow(bookedOn: "2031-04-30", date: "2031-04-30", debit: "undeposited", amount: "7.00"),
            ]
            try await expectEqual(
                scene.rows(april, "Booked on", "Date", "Debit", "Credit", "Amount", "Cause"),
                expected
            )
            try await expectEqual(scene.get("/offline-gifts/\(late)").json["date"].string, "2031-02-20")

            try await scene.close("2031-04", early: true)
            let second = try await scene.everything(april)
            try await scene.void(late)
            try await expectEqual(scene.everything(april), second)
            let months = try await scene.journal(march) + scene.journal(april) + scene.journal("from=2031-05-01")
            let year = try require(Hledger.balances(await scene.journal("from=2031-01-01&to=2031-12-31")))
            try expectEqual(Hledger.balances(months), year)
            expectEqual(year["income:gifts"], "-130.00 USD")
        }
    }

    @Test func anUndoneImportStaysInItsClosedMonth() async throws {
        try await TreasurerScene.run { scene in
            let file = "name,amount,date\n" + (1...150).map { "Donor \($0),2,2031-02-11\n" }.joined()
            let id = try await scene.create(scene.uri + "/imports?eventId=\(scene.event)", file)
            try await scene.create("/v1/imports/\(id)/confirm")
            try await scene.close("2031-02")
            let closed = try await scene.everything("from=2031-02-01")
            try await scene.create("/v1/imports/\(id)/undo")
            try await expectEqual(scene.everything("from=2031-02-01"), closed)
            try await expectEqual(Hledger.balances(scene.journal(march), "gifts"), ["income:gifts": "300.00 USD"])
        }
    }

    @Test func theRunningMonthClosesOnlyEarly() async throws {
        try await TreasurerScene.run { scene in
            for (month, field) in [
                ("2031-03", "/early"), ("2031-04", "/month"), ("1969-12", "/month"), ("2031-13", "/month"),
            ] {
                let response = try await scene.post(scene.uri + "/closed-months", #"{"month": "\#(month)"}"#)
                expectEqual(response.status, 422, "\(response.text)")
                expectContains(response.text, field)
            }
            try await scene.give(1_000)
            for month in ["2031-03", "2031-03", "2031-01"] { try await scene.close(month, early: true) }
            try await expectEqual(scene.items("/closed-months").map { $0["month"].string }, ["2031-03"])
            let closed = try await scene.everything(march)
            try await scene.give(2_000)
            try await expectEqual(scene.everything(march), closed)
            try await expectContains(
                scene.rows(april, "Booked on", "Date", "Amount"),
                JournalRow(bookedOn: "2031-04-01", date: "2031-03-10", amount: "20.00")
            )
        }
    }

    @Test func aClosingIsRefusedIfItsSumsAreOutdated() async throws {
        try await TreasurerScene.run { scene in
            let books = try scene.books
            let day = try require(CalendarDate("2031-02-28"))
            for change in [{ _ = try await scene.cheque(500, on: "2031-02-20") }, { try await scene.close("2031-01") }]
            {
                let snapshot = try await books.snapshot()
                try await change()
                let error = await expectThrows(DomainError.self) {
                    try await books.close(through: day, isEarly: false, asOf: snapshot)
                }
                expectEqual(error?.code, "books-changed")
            }
        }
    }

    @Test func smallBatchesGiveTheSameLinesAsTheGiftList() async throws {
        try await TreasurerScene.run { scene in
            let other = try await scene.cause("Wells")
            for amount in 1...4 {
                try await scene.give(amount * 1_000, and: (other, 500), anonymous: amount == 2)
                try await scene.cheque(amount, on: "2031-03-0\(5 - amount)")
            }
            let period = try await scene.books.summary(of: .days(from: nil, to: nil)).period
            var whole = BookLineReader(period, batchSize: 100)
            var batched = BookLineReader(period, batchSize: 3)
            var lines = [BookLine]()
            while batched.hasMore { lines += try await batched.next() }
            try await expectEqual(whole.next(), lines)
            expectEqual(lines.count, 20)
            expectEqual(lines.map(\.bookedOn), lines.map(\.bookedOn).sorted())
            let gifts = try await GiftReader(of: period.organization, in: period.snapshot).all().collect()
            let listed = gifts.map { "\($0.id) \($0.date) \($0.money) \($0.method) \($0.gatewayID ?? "")" }
            let booked = lines.filter { $0.kind == .gift }.map {
                "\($0.subject ?? 0) \($0.date) \($0.money) \($0.method ?? "") \($0.gatewayID ?? "")"
            }
            expectEqual(listed.sorted(), booked.sorted())
        }
    }

    @Test func anyNameAndCurrencyIsExportedSafely() async throws {
        try await TreasurerScene.run { scene in
            try await scene.cheque(1_000, to: scene.cause("=1+1, date:never; [13/45]  Zoë", currency: "KWD"))
            try await scene.cheque(1_000, to: scene.cause("Yen", currency: "JPY"))
            try await scene.cheque(1_000, on: "2031-02-01", to: scene.cause("Euro", currency: "EUR"))
            let balances = try await Hledger.balances(scene.journal(march), "assets")
            expectEqual(balances, ["assets:undeposited": "10.00 EUR, 1000 JPY, 1.000 KWD"])
            expect(try await scene.get("/books.csv").text.contains("\"'=1+1,"))
        }
    }
}
