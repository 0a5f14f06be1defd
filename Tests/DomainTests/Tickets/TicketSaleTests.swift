import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainTickets

/// Places are never oversold, and money and tickets are written atomically.
@Suite struct TicketSaleTests {
    private let platform = TicketFixture()
    private let buyer = TicketFixture.buyer

    @Test func aPaidReservationHasItsTicketsAndItsMoney() async throws {
        let event = try await platform.event(capacity: 10)
        let adult = try await platform.type(of: event, price: 1_200)
        let child = try await platform.type(of: event, price: 500, quantity: 4)
        try await platform.fund()
        let reserved = try await platform.reserve([(adult, 2), (child, 1)], at: event, key: "a")
        try await expectEqual(platform.status(of: reserved), .held)
        expect(reserved.codes.isEmpty)
        let held = try await platform.tickets.types.availability(of: event)
        expectEqual(held.capacity.held, 3)
        expectEqual(held.capacity.available, 7)
        expectEqual(held.capacity.sold, 0)
        let paid = try await platform.pay(reserved, key: "a")
        expectEqual(paid.status, 200)
        expectEqual(paid.codes.count, 3)
        try await expectEqual(platform.available(), 100_000 - 2_900)
        let sold = try await platform.tickets.types.availability(of: event)
        expectEqual(sold.capacity.sold, 3)
        expectEqual(sold.capacity.held, 0)
        expectEqual(sold.capacity.available, 7)
        expectEqual(sold.types.map(\.places.sold), [2, 1])
        expectEqual(sold.types.map(\.places.available), [7, 3])
        let own = try await platform.tickets.holders.list(of: buyer, PageRequest()).items
        expectEqual(Set(own.compactMap(\.code)), Set(paid.codes))
        expectEqual(own.map(\.ticket.price.amount).sorted(), [500, 1_200, 1_200])
        try await expectEqual(platform.breaches(), [])
    }

    @Test func twoHundredBuyersGetFiftyPlacesAndNoMore() async throws {
        let event = try await platform.event(capacity: 50)
        let type = try await platform.type(of: event, price: 100)
        let outcomes = try await withThrowingTaskGroup(of: String.self) { group in
            for number in 1...200 as ClosedRange<UInt64> {
                group.addTask {
                    let user = UserID(1_000 + number)
                    try await platform.fund(user, 100)
                    let reserved = try await platform.reserve([(type, 1)], at: event, by: user, key: "a")
                    if let refusal = reserved.refusal { return refusal }
                    return try await platform.pay(reserved, by: user, key: "a").refusal ?? "paid"
                }
            }
            return try await group.reduce(into: [String: Int]()) { $0[$1, default: 0] += 1 }
        }
        expectEqual(outcomes, ["paid": 50, "sold-out": 150])
        try await expectEqual(platform.tickets.types.availability(of: event).capacity.available, 0)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func allItemsAreHeldOrNone() async throws {
        let event = try await platform.event()
        let many = try await platform.type(of: event)
        let few = try await platform.type(of: event, quantity: 1)
        try await expectEqual(platform.reserve([(many, 2), (few, 2)], at: event, key: "a").refusal, "sold-out")
        let left = try await platform.tickets.types.availability(of: event)
        expectEqual(left.types.map(\.places.available), [nil, 1])
        expectNil(left.capacity.size)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func duplicateRequestsHoldPlacesOnce() async throws {
        let event = try await platform.event(capacity: 100)
        let type = try await platform.type(of: event, price: 5)
        let concluded = try await withThrowingTaskGroup(of: IdempotentResult.self) { group in
            for _ in 0..<30 { group.addTask { try await platform.reserve([(type, 3)], at: event, key: "a") } }
            return try await group.reduce(into: [IdempotentResult]()) { $0.append($1) }
        }
        expectEqual(Set(concluded.map(\.conclusion)).count, 1)
        expectEqual(concluded.filter { !$0.isReplay }.count, 1)
        try await expectEqual(platform.tickets.types.availability(of: event).capacity.held, 3)
        try await expectEqual(
            platform.reserve([(type, 97)], at: event, by: UserID(8), key: "b").refusal,
            "limit-reached"
        )
    }

    /// A node caches an event's ticket types, but never refuses on the cache alone.
    @Test func ticketTypeChangesApplyImmediately() async throws {
        let event = try await platform.event()
        let first = try await platform.type(of: event)
        try await expectEqual(platform.reserve([(first, 1)], at: event, key: "a").status, 201)
        let second = try await platform.type(of: event) { $0.saleStarts = .latest }
        try await expectEqual(platform.reserve([(second, 1)], at: event, key: "b").refusal, "not-on-sale")
        try await platform.change(second, of: event) { $0.saleStarts = nil }
        try await expectEqual(platform.reserve([(second, 1)], at: event, key: "c").status, 201)
        try await expectEqual(platform.reserve([(second, 10)], at: event, key: "d").refusal, "limit-reached")
        try await platform.change(second, of: event) { $0.placesPerUser = 11 }
        try await expectEqual(platform.reserve([(second, 10)], at: event, key: "e").status, 201)
    }

    // MARK: Hold expiry

    @Test func anUnpaidHoldExpires() async throws {
        let event = try await platform.event(capacity: 2)
        let type = try await platform.type(of: event, price: 5)
        try await platform.fund()
        let reserved = try await platform.reserve([(type, 2)], at: event, key: "a") { $0.holdSeconds = 60 }
        try await platform.runJobsNowAndAfter(.seconds(58))
        try await expectEqual(platform.reserve([(type, 1)], at: event, by: UserID(8), key: "b").refusal, "sold-out")
        try await platform.runJobsNowAndAfter(.seconds(3))
        try await expectEqual(platform.status(of: reserved), .expired)
        let late = await expectThrows(DomainError.self) { try await platform.pay(reserved, key: "late") }
        expectEqual(late?.code, "hold-expired")
        expectEqual(late?.kind, .gone)
        try await expectEqual(platform.reserve([(type, 2)], at: event, by: UserID(8), key: "c").status, 201)
        try await expectEqual(platform.available(), 100_000)
        try await expectEqual(platform.breaches(), [])
    }

    /// The timer may be late: the places are still held then, but cannot be paid any more.
    @Test func aHoldExpiresOnTimeEvenIfItsTimerIsLate() async throws {
        let event = try await platform.event()
        let type = try await platform.type(of: event, price: 5)
        try await platform.fund()
        let reserved = try await platform.reserve([(type, 1)], at: event, key: "a")
        platform.model.advance(by: .seconds(601))
        try await expectEqual(platform.status(of: reserved), .expired)
        await expectThrows(DomainError.self) { try await platform.pay(reserved, key: "late") }
        try await expectEqual(platform.breaches(), [])
    }

    @Test func concurrentPaymentReleaseAndExpiryHaveOneOutcome() async throws {
        let event = try await platform.event(capacity: 40)
        let type = try await platform.type(of: event, price: 5) { $0.placesPerUser = 100 }
        try await platform.fund()
        for number in 0..<20 {
            let reserved = try await platform.reserve([(type, 1)], at: event, key: "\(number)") { $0.holdSeconds = 1 }
            let id = ReservationID(reserved.ids[0])
            platform.model.advance(by: .milliseconds(990))
            await withTaskGroup(of: Void.self) { group in
                group.addTask { _ = try? await platform.pay(reserved, key: "pay \(number)") }
                group.addTask { try? await platform.tickets.reservations.release(id, by: buyer) }
                group.addTask {
                    platform.model.advance(by: .milliseconds(10))
                    try? await platform.runJobs()
                }
            }
        }
        try await platform.runJobsNowAndAfter(.seconds(2))
        let places = try await platform.tickets.types.availability(of: event).capacity
        expectEqual(places.held, 0)
        expectEqual(places.available, 40 - places.sold)
        try await expectEqual(platform.available(), 100_000 - 5 * places.sold)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func releasingAHoldIsIdempotent() async throws {
        let event = try await platform.event(capacity: 1)
        let type = try await platform.type(of: event, price: 5)
        let reserved = try await platform.reserve([(type, 1)], at: event, key: "a")
        let id = ReservationID(reserved.ids[0])
        await expectThrows(DomainError.notFound) {
            try await platform.tickets.reservations.release(id, by: UserID(8))
        }
        for user in [buyer, buyer, TicketFixture.organizer] {
            try await platform.tickets.reservations.release(id, by: user)
        }
        try await expectEqual(platform.status(of: reserved), .released)
        try await expectEqual(platform.tickets.types.availability(of: event).capacity.available, 1)
        try await expectEqual(platform.breaches(), [])
    }

    // MARK: Paying

    @Test func insufficientFundsKeepTheHoldPayable() async throws {
        let event = try await platform.event()
        let type = try await platform.type(of: event, price: 500)
        let reserved = try await platform.reserve([(type, 1)], at: event, key: "a")
        try await expectEqual(platform.pay(reserved, key: "a").refusal, "insufficient-funds")
        try await platform.fund(buyer, 500)
        try await expectEqual(platform.pay(reserved, key: "a").refusal, "insufficient-funds")
        try await expectEqual(platform.pay(reserved, key: "b").status, 200)
        try await expectEqual(platform.pay(reserved, key: "c").refusal, "already-paid")
        try await expectEqual(platform.available(), 0)
    }

    @Test func aReservationIsPaidOnceUnderDifferentKeys() async throws {
        let event = try await platform.event()
        let type = try await platform.type(of: event, price: 500)
        try await platform.fund()
        let reserved = try await platform.reserve([(type, 2)], at: event, key: "a")
        let outcomes = try await withThrowingTaskGroup(of: String.self) { group in
            for number in 0..<20 {
                group.addTask { try await platform.pay(reserved, key: "\(number)").refusal ?? "paid" }
            }
            return try await group.reduce(into: [String: Int]()) { $0[$1, default: 0] += 1 }
        }
        expectEqual(outcomes, ["paid": 1, "already-paid": 19])
        try await expectEqual(platform.available(), 99_000)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func freeTicketsAreIssuedWithoutPayment() async throws {
        let event = try await platform.event(capacity: 3)
        let type = try await platform.type(of: event)
        let reserved = try await platform.reserve([(type, 3)], at: event, key: "a")
        expectEqual(reserved.codes.count, 3)
        try await expectEqual(platform.status(of: reserved), .paid)
        try await expectEqual(platform.reserve([(type, 1)], at: event, by: UserID(8), key: "a").refusal, "sold-out")
        try await expectEqual(platform.breaches(), [])
    }

    /// Prices are fixed when the reservation is made, and stale cached prices are not used.
    @Test func aPriceChangeAffectsOnlyNewReservations() async throws {
        let event = try await platform.event()
        let type = try await platform.type(of: event, price: 500)
        try await platform.fund()
        let before = try await platform.reserve([(type, 1)], at: event, key: "a")
        try await platform.change(type, of: event) { $0.price = 700 }
        let after = try await platform.reserve([(type, 1)], at: event, key: "b")
        try await expectEqual(platform.pay(before, key: "a").status, 200)
        try await expectEqual(platform.available(), 99_500)
        try await expectEqual(platform.pay(after, key: "b").status, 200)
        try await expectEqual(platform.available(), 98_800)
    }

    // MARK: Rules

    @Test func nothingIsSoldOutsideTheSalePeriodOrAfterClosing() async throws {
        let event = try await platform.event()
        let now = try await platform.services.database.snapshot().timestamp.instant
        let early = try await platform.type(of: event) { $0.saleStarts = now.advanced(by: .seconds(60)) }
        let late = try await platform.type(of: event) { $0.saleEnds = now.advanced(by: .seconds(30)) }
        try await expectEqual(platform.reserve([(early, 1)], at: event, key: "a").refusal, "not-on-sale")
        try await expectEqual(platform.reserve([(late, 1)], at: event, key: "b").status, 201)
        try await platform.runJobsNowAndAfter(.seconds(60))
        try await expectEqual(platform.reserve([(early, 1)], at: event, key: "c").status, 201)
        try await expectEqual(platform.reserve([(late, 1)], at: event, key: "d").refusal, "not-on-sale")
        try await platform.bring(event, to: .closed)
        try await expectEqual(platform.reserve([(early, 1)], at: event, key: "e").refusal, "event-closed")
        expect(try await platform.reserve([(early, 1)], at: event, key: "c").isReplay)
    }

    @Test func aClosedEventLetsItsHoldsBePaid() async throws {
        let event = try await platform.event()
        let type = try await platform.type(of: event, price: 5)
        try await platform.fund()
        let reserved = try await platform.reserve([(type, 1)], at: event, key: "a")
        try await platform.bring(event, to: .closed)
        try await expectEqual(platform.pay(reserved, key: "a").status, 200)
    }

    @Test func placesPerUserAreLimited() async throws {
        let event = try await platform.event()
        let type = try await platform.type(of: event) { $0.placesPerUser = 3 }
        try await expectEqual(platform.reserve([(type, 2)], at: event, key: "a").status, 201)
        try await expectEqual(platform.reserve([(type, 2)], at: event, key: "b").refusal, "limit-reached")
        try await expectEqual(platform.reserve([(type, 1)], at: event, key: "c").status, 201)
        try await expectEqual(platform.reserve([(type, 3)], at: event, by: UserID(8), key: "a").status, 201)
    }

    @Test func capacityCannotDropBelowSoldHeldAndBlockedPlaces() async throws {
        let event = try await platform.event(capacity: 10)
        let type = try await platform.type(of: event, price: 5, quantity: 8) { $0.blocked = 2 }
        _ = try await platform.reserve([(type, 4)], at: event, key: "a")
        func code(_ change: () async throws -> Void) async -> String? {
            do { try await change() } catch { return (error as? DomainError)?.code }
            return nil
        }
        await expectEqual(code { try await platform.changeCapacity(of: event, to: 5) }, "capacity-below-sold")
        await expectEqual(
            code { try await platform.change(type, of: event) { $0.quantity = 5 } },
            "capacity-below-sold"
        )
        await expectEqual(code { try await platform.change(type, of: event) { $0.blocked = 5 } }, "capacity-below-sold")
        await expectNil(code { try await platform.changeCapacity(of: event, to: 6) })
        await expectNil(code { try await platform.change(type, of: event) { $0.quantity = 6 } })
        try await expectEqual(platform.tickets.types.availability(of: event).types[0].places.available, 0)
        await expectNil(code { try await platform.changeCapacity(of: event, to: nil) })
        await expectNil(code { try await platform.change(type, of: event) { $0.quantity = nil } })
        try await expectNil(platform.tickets.types.availability(of: event).types[0].places.available)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func validationErrorsNameTheirField() async throws {
        let event = try await platform.event()
        let type = try await platform.type(of: event)
        let drafts: [(EventID, [(TicketTypeID, Int64)], String)] = [
            (event, [], "/items"), (event, [(type, 0)], "/items/0/quantity"),
            (event, [(type, 101)], "/items/0/quantity"),
            (event, [(type, 1), (type, 1)], "/items/1/ticketTypeId"),
            (event, [(TicketTypeID(5), 1)], "/items/0/ticketTypeId"), (EventID(5), [(type, 1)], "/eventId"),
        ]
        let before = platform.model.contents
        for (event, items, pointer) in drafts {
            let error = await expectThrows(DomainError.self) {
                try await platform.reserve(items, at: event, key: "a")
            }
            expectEqual(error?.faults.first?.pointer, pointer)
        }
        expectEqual(platform.model.contents, before)
    }

    // MARK: Failures

    /// Buyers retry until the outcome is known, while the store fails in every way.
    @Test(arguments: 1...12 as ClosedRange<UInt64>)
    func placesAndMoneyAddUpDespiteFailures(seed: UInt64) async throws {
        let platform = TicketFixture(ModelBackend(seed: seed))
        let event = try await platform.event(capacity: 12)
        let type = try await platform.type(of: event, price: 10)
        let users = (1...10 as ClosedRange<UInt64>).map { UserID(200 + $0) }
        for user in users { try await platform.fund(user, 1_000) }
        platform.model.failures = .each(perMille: 40)
        @Sendable func sendUntilKnown(_ request: () async throws -> IdempotentResult) async -> IdempotentResult? {
            for _ in 0..<200 {
                do { return try await request() } catch is DomainError { return nil } catch {}
            }
            return nil
        }
        let paid = await withTaskGroup(of: Int64.self) { group in
            for user in users {
                group.addTask {
                    var paid: Int64 = 0
                    for number in 0..<3 {
                        let key = "\(number)"
                        let reserved = await sendUntilKnown {
                            try await platform.reserve([(type, 1)], at: event, by: user, key: key)
                        }
                        guard let reserved, reserved.status == 201, number != 1 else { continue }
                        let sold = await sendUntilKnown { try await platform.pay(reserved, by: user, key: key) }
                        if sold?.status == 200 { paid += 1 }
                    }
                    return paid
                }
            }
            return await group.reduce(0, +)
        }
        platform.model.failures = .none
        platform.model.settle()
        try await platform.runJobsNowAndAfter(.seconds(700))
        let places = try await platform.tickets.types.availability(of: event).capacity
        expectEqual(places.sold, paid)
        expectEqual(places.held, 0)
        expectEqual(places.available, 12 - paid)
        try await expectEqual(platform.breaches(), [])
    }
}
