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

@Suite struct DepositTests {
    @Test func aDepositIsOneLineAtTheBankEvenIfAChequeBounces() async throws {
        try await TreasurerScene.run { scene in
            let gifts = try await [scene.cheque(500), scene.cheque(2_000), scene.cheque(70, method: "cash")]
            try await expectEqual(scene.deposit([gifts[0], gifts[1]]).json["amount"].int, 2_500)
            try await expectEqual(scene.items("/undeposited-gifts").map { $0["id"].string }, [gifts[2]])
            try await scene.void(gifts[0])
            let rows = try await scene.rows("from=2031-03-09", "Booked on", "Debit", "Credit", "Amount")
            let expected = [
                JournalRow(bookedOn: "2031-03-09", debit: "undeposited", amount: "25.70"),
                JournalRow(bookedOn: "2031-03-09", debit: "bank", credit: "undeposited", amount: "25.00"),
                JournalRow(bookedOn: "2031-03-10", debit: "gifts", credit: "undeposited", amount: "5.00"),
                JournalRow(bookedOn: "2031-03-10", debit: "undeposited", credit: "bank", amount: "5.00"),
                JournalRow(bookedOn: "2031-03-31", debit: "undeposited", amount: "0.70"),
            ]
            expectEqual(rows, expected)
        }
    }

    @Test func aLimitedSearchContinuesToAnOldCheque() async throws {
        try await TreasurerScene.run { scene in
            let old = try await scene.cheque(500, on: "2031-02-01")
            for _ in 0..<51 { _ = try await scene.cheque(1, method: "transfer") }
            let first = try await scene.books.undepositedGifts(PageRequest(limit: 10), examining: 50)
            expectEmpty(first.items)
            let after = try require(first.next)
            let second = try await scene.books.undepositedGifts(PageRequest(limit: 10, after: after), examining: 50)
            expectEqual(second.items.map { "\($0.id)" }, [old])
            expectNil(second.next)
        }
    }

    @Test func aCancelledDepositStaysInItsClosedMonthAndFreesItsGifts() async throws {
        try await TreasurerScene.run { scene in
            let gift = try await scene.cheque(500, on: "2031-02-01")
            let id = try require(try await scene.deposit([gift], on: "2031-02-02").json["id"].string)
            try await expectEqual(scene.deposit([gift]).code, "already-deposited")
            try await scene.close("2031-02")
            let closed = try await scene.everything("from=2031-02-01")
            for _ in 0..<2 { try await scene.create(scene.uri + "/deposits/\(id)/cancel") }
            try await expectEqual(scene.deposit([gift], on: "2031-02-03").status, 201)
            try await expectEqual(scene.everything("from=2031-02-01"), closed)
            let rows = try await scene.rows(TreasurerScene.march, "Date", "Debit", "Credit").dropFirst().dropLast()
            expectEqual(
                rows,
                [
                    JournalRow(date: "2031-02-02", debit: "undeposited", credit: "bank"),
                    JournalRow(date: "2031-02-03", debit: "bank", credit: "undeposited"),
                ]
            )
        }
    }

    @Test func onlyTheOrganizationsChequesAndCashCanBeDeposited() async throws {
        try await TreasurerScene.run { scene in
            let gift = try await scene.cheque(1)
            let void = try await scene.cheque(2)
            try await scene.void(void)
            let others = try await [
                void, gift, "5", scene.cheque(3, method: "transfer"),
                scene.cheque(4, to: scene.cause("B", currency: "EUR")),
            ]
            for gifts in others.map({ [gift, $0] }) + [[]] {
                expect(try await scene.deposit(gifts).text.contains("/giftIds"))
            }
            for date in ["2031-03-04", "2031-03-20"] {
                expect(try await scene.deposit([gift], on: date).text.contains("/date"))
            }
            expect(try await scene.items("/deposits").isEmpty)
        }
    }

    @Test func verificationFindsABookingThatDoesNotAddUp() async throws {
        try await TreasurerScene.run { scene in
            let id = try require(OfflineGiftID(await scene.cheque(500)))
            let booking = Booking(id, of: try scene.books.organization, [])
            _ = try await scene.services.database.transact { try await $0.insert(booking) }
            let expected = ["offline gift \(id) does not match its booking", "the sums of bookings lack \(id)"]
            try await expectEqual(scene.breaches().sorted(), expected)
            _ = try await scene.services.database.transact { try await $0.remove(booking) }
        }
    }

    @Test func erasureClearsTheBooksOfAPersonalOrganization() async throws {
        try await TreasurerScene.run { shared in
            var scene = shared
            scene.organization = scene.tess.id
            scene.event = try await scene.create("/v1/events", #"{"name": "Mine", "currency": "USD"}"#)
            try await scene.close("2031-02")
            try await expectEqual(scene.deposit([scene.cheque(500, on: "2031-02-01")]).status, 201)
            expect(try await scene.client.send(.get, "/v1/users/me/export", as: scene.tess).text.contains("Slip 7"))
            try await scene.create("/v1/events/\(scene.event)/close")
            let response = try await scene.client.send(.delete, "/v1/users/\(scene.tess.id)")
            try requireComparison(response.status, <, 300, "\(response.text)")
            for _ in 0..<3 { try await scene.runDelayedJobs() }

            let snapshot = try await scene.services.database.snapshot()
            let id = try scene.books.organization
            let bookings = try await snapshot.allRecords(Booking.self, under: Table.bookings.rows(ownedBy: id))
            let deposits = try await snapshot.allRecords(Deposit.self, under: BookKeys.deposits(of: id))
            expectEqual(
                bookings.flatMap(\.record.lines).map(\.reference) + deposits.map(\.record.reference),
                [nil, nil, nil]
            )
            expect(try await snapshot.allEntries(under: BookKeys.closedMonths(of: id)).collect().isEmpty)
        }
    }
}
