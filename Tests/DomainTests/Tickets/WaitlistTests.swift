import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainTickets

@Suite struct WaitlistTests {
    private let platform = TicketFixture()
    private let buyer = TicketFixture.buyer

    private func join(
        _ event: EventID,
        _ type: TicketTypeID,
        _ quantity: Int64 = 1,
        by user: UserID
    ) async throws -> IdempotentResult {
        try await platform.tickets.waitlist.join(event, for: type, quantity: quantity, once: nil, by: user) { shown in
            RecordedResponse(status: 201, content: Array(shown.entry.id.description.utf8))
        }
    }

    private func statuses(_ user: UserID) async throws -> [WaitlistEntry.Status] {
        try await platform.tickets.waitlist.list(of: user, PageRequest()).items.map(\.status)
    }

    private func code(_ request: () async throws -> IdempotentResult) async -> String? {
        do { return try await request().refusal } catch { return (error as? DomainError)?.code }
    }

    /// An event whose two places are held for a minute.
    private func soldOut(price: Int64 = 100) async throws -> (EventID, TicketTypeID, ReservationID) {
        let event = try await platform.event(capacity: 2)
        let type = try await platform.type(of: event, price: price)
        await expectEqual(code { try await join(event, type, by: UserID(11)) }, "available")
        let held = try await platform.reserve([(type, 2)], at: event, key: "a") { $0.holdSeconds = 60 }
        return (event, type, ReservationID(held.ids[0]))
    }

    @Test func aHiddenEventOffersNothingUntilItIsShownAgain() async throws {
        let (event, type, held) = try await soldOut()
        let waiting = UserID(11)
        let admin = Actor(user: UserID(99), roles: .admin)
        try await expectEqual(join(event, type, 2, by: waiting).status, 201)
        _ = try await platform.events.setHidden(true, event, admin)
        try await platform.tickets.reservations.release(held, by: buyer)
        try await platform.runJobs()
        try await expectEqual(statuses(waiting), [.waiting])
        try await expectEqual(platform.breaches(), [])
        _ = try await platform.events.setHidden(false, event, admin)
        try await expectEqual(platform.reserve([(type, 1)], at: event, key: "b").refusal, "sold-out")
        try await platform.runJobs()
        try await expectEqual(statuses(waiting), [.offered])
    }

    @Test func releasedPlacesAreOfferedInWaitlistOrder() async throws {
        let (event, type, held) = try await soldOut()
        let first = UserID(11)
        let second = UserID(12)
        let third = UserID(13)
        for user in [first, second, third] {
            try await expectEqual(join(event, type, user == first ? 3 : 1, by: user).status, 201)
        }
        await expectEqual(code { try await join(event, type, by: second) }, "already-waiting")
        try await platform.tickets.reservations.release(held, by: buyer)
        // No other buyer gets them in between.
        try await expectEqual(platform.reserve([(type, 1)], at: event, key: "b").refusal, "sold-out")
        try await platform.runJobs()
        try await expectEqual(statuses(first), [.waiting])
        try await expectEqual(statuses(second), [.offered])
        try await expectEqual(statuses(third), [.offered])
        let offer = try require(try await platform.tickets.reservations.list(of: second, PageRequest()).items.first)
        expectEqual(offer.reservation.expires.duration(since: offer.reservation.made), .seconds(86_400))
        try await platform.fund(second)
        let key = TestDomain.key("pay", second)
        _ = try await platform.tickets.reservations.pay(offer.reservation.id, fromWallet: true, once: key) { _ in
            RecordedResponse(status: 200, content: [])
        }
        try await expectEqual(statuses(second), [.accepted])
        try await expectEqual(platform.breaches(), [])
        // The place of the expired offer fits no entry, and goes on sale.
        try await platform.runJobsNowAndAfter(.seconds(86_401))
        try await expectEqual(statuses(third), [.ended])
        let places = try await platform.tickets.types.availability(of: event).capacity
        expectEqual(places.available, 1)
        expectEqual(places.returned, 0)
        expectEqual(places.sold, 1)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func leavingPassesTheOfferToTheNextEntry() async throws {
        let (event, type, held) = try await soldOut()
        let entry = WaitlistEntryID(try await join(event, type, 2, by: UserID(11)).ids[0])
        _ = try await join(event, type, 2, by: UserID(12))
        try await platform.tickets.reservations.release(held, by: buyer)
        try await platform.runJobs()
        try await expectEqual(statuses(UserID(11)), [.offered])
        for _ in 0..<2 { try await platform.tickets.waitlist.leave(entry, by: UserID(11)) }
        try await platform.runJobs()
        try await expectEqual(statuses(UserID(11)), [.ended])
        try await expectEqual(statuses(UserID(12)), [.offered])
        await expectThrows(DomainError.notFound) {
            try await platform.tickets.waitlist.leave(entry, by: UserID(12))
        }
        try await expectEqual(platform.breaches(), [])
    }

    /// Otherwise a user could leave successfully and still be charged.
    @Test func leavingIsRefusedWhileTheOfferIsBeingPaid() async throws {
        let (event, type, held) = try await soldOut()
        let user = UserID(11)
        let entry = WaitlistEntryID(try await join(event, type, by: user).ids[0])
        try await platform.tickets.reservations.release(held, by: buyer)
        try await platform.runJobs()
        let offer = try require(try await platform.tickets.reservations.list(of: user, PageRequest()).items.first)
        let key = TestDomain.key("pay", user)
        let id = offer.reservation.id
        let paying = try await platform.tickets.reservations.pay(id, fromCard: "tok_late", once: key) { _ in
            RecordedResponse(status: 202, content: [])
        }
        expectEqual(paying.status, 202)
        let refused = await expectThrows(DomainError.self) {
            try await platform.tickets.waitlist.leave(entry, by: user)
        }
        expectEqual(refused?.code, "payment-in-progress")
        try await expectEqual(statuses(user), [.offered])
        try await platform.runJobsAndCallbacks(for: 6)
        try await expectEqual(statuses(user), [.accepted])
        try await expectEqual(platform.breaches(), [])
    }

    @Test func addedPlacesGoToTheWaitlistFirst() async throws {
        let (event, type, _) = try await soldOut()
        _ = try await join(event, type, 2, by: UserID(11))
        try await platform.changeCapacity(of: event, to: 5)
        try await expectEqual(platform.reserve([(type, 1)], at: event, key: "b").refusal, "sold-out")
        try await platform.runJobs()
        try await expectEqual(statuses(UserID(11)), [.offered])
        try await expectEqual(platform.reserve([(type, 1)], at: event, key: "c").status, 201)
        try await expectEqual(platform.breaches(), [])
    }

    /// One commit scans a thousand entries.
    @Test func anEntryAfterAThousandUnmatchedOnesGetsAnOffer() async throws {
        let event = try await platform.event()
        let soldOut = try await platform.type(of: event, quantity: 0)
        let type = try await platform.type(of: event, price: 5, quantity: 1)
        let held = try await platform.reserve([(type, 1)], at: event, key: "a")
        for number in 1...1_000 as ClosedRange<UInt64> {
            _ = try await join(event, soldOut, by: UserID(1_000 + number))
        }
        _ = try await join(event, type, by: UserID(11))
        try await platform.tickets.reservations.release(ReservationID(held.ids[0]), by: buyer)
        try await platform.runJobsNowAndAfter(.seconds(1))
        try await expectEqual(statuses(UserID(11)), [.offered])
        try await expectEqual(platform.breaches(), [])
    }

    @Test func freeOffersAreAcceptedWithoutPayment() async throws {
        let event = try await platform.event(capacity: 1)
        let type = try await platform.type(of: event)
        let bought = try await platform.buy([(type, 1)], at: event)
        _ = try await join(event, type, by: UserID(11))
        let id = ReservationID(bought.ids[0])
        let back = TestDomain.key("back", TicketFixture.organizer)
        _ = try await platform.tickets.reservations.refund(id, RefundDraft(), once: back) { _ in
            RecordedResponse(status: 201, content: [])
        }
        try await platform.runJobs()
        let offer = try require(
            try await platform.tickets.reservations.list(of: UserID(11), PageRequest()).items.first
        )
        expectEqual(offer.status, .held)
        let key = TestDomain.key("take", UserID(11))
        let taken = try await platform.tickets.reservations.pay(offer.reservation.id, fromWallet: false, once: key) {
            shown in
            RecordedResponse(status: 200, content: Array("\(shown.tickets?.count ?? 0)".utf8))
        }
        expectEqual(taken.ids, [1])
        try await expectEqual(platform.breaches(), [])
    }

    @Test func closingAnEventEndsItsWaitlist() async throws {
        let (event, type, _) = try await soldOut()
        for number in 1...50 as ClosedRange<UInt64> { _ = try await join(event, type, by: UserID(100 + number)) }
        try await platform.bring(event, to: .closed)
        try await platform.runJobsNowAndAfter(.seconds(5))
        for number in 1...50 as ClosedRange<UInt64> { try await expectEqual(statuses(UserID(100 + number)), [.ended]) }
        await expectEqual(code { try await join(event, type, by: UserID(11)) }, "event-closed")
        try await expectEqual(platform.breaches(), [])
    }

    /// Users join and leave while places are offered and the store fails.
    @Test(arguments: 1...8 as ClosedRange<UInt64>)
    func placesAddUpDespiteFailures(seed: UInt64) async throws {
        let platform = TicketFixture(ModelBackend(seed: seed), TicketSettings(holdSeconds: 5, offerSeconds: 20))
        let event = try await platform.event(capacity: 6)
        let types = [try await platform.type(of: event, price: 1), try await platform.type(of: event, quantity: 4)]
        let users = (1...12 as ClosedRange<UInt64>).map { UserID(300 + $0) }
        for user in users { try await platform.fund(user, 100) }
        platform.model.failures = .each(perMille: 25)
        await withTaskGroup(of: Void.self) { group in
            for (place, user) in users.enumerated() {
                group.addTask {
                    for number in 0..<6 {
                        let type = types[(place + number) % 2]
                        let reserved = try? await platform.reserve([(type, 2)], at: event, by: user, key: "\(number)")
                        if reserved?.refusal == "sold-out" {
                            _ = try? await platform.tickets.waitlist.join(
                                event,
                                for: type,
                                quantity: 1,
                                once: nil,
                                by: user
                            ) {
                                _ in RecordedResponse(status: 201, content: [])
                            }
                        } else if let reserved, reserved.status == 201, number % 2 == 0 {
                            _ = try? await platform.pay(reserved, by: user, key: "\(number)")
                        }
                        platform.model.advance(by: .seconds(2))
                        try? await platform.runJobs()
                    }
                }
            }
        }
        platform.model.failures = .none
        platform.model.settle()
        for _ in 0..<20 { try await platform.runJobsNowAndAfter(.seconds(30)) }
        try await expectEqual(platform.breaches(), [])
        let places = try await platform.tickets.types.availability(of: event).capacity
        expectEqual(places.held, 0)
        expectEqual(places.returned, 0)
    }
}
