import Domain
import Raft
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainEvents
@testable import DomainTickets

/// Corrections of an event's date, for random events, ticket types and promo codes.
@Suite struct DateMoveTests {
    /// An event with one ticket type and one promo code.
    private struct Plan {
        var event: EventDetails
        var type: TicketType
        var code: PromoCode

        var dates: [Instant?] {
            [type.details.saleStarts, type.details.saleEnds, type.details.refundableUntil, code.starts, code.ends]
        }

        /// The deadlines for returns of the tickets that were sold up to `revision`.
        func deadlines(through revision: UInt64) -> [Instant?] {
            (0...revision).map { type.terms(since: $0).refundableUntil }
        }

        mutating func move(to new: EventDetails, at now: Instant) throws {
            let old = type.details
            type.move(from: event, to: new, at: now)
            type.keepTerms(of: old, after: .move)
            type = try TicketType(encoded: type.encoded)
            code = try PromoCode(encoded: (code.moved(from: event, to: new, at: now) ?? code).encoded)
            event = new
        }
    }

    private struct RandomPlans {
        var random: SeededGenerator
        var now = Instant(milliseconds: 1_930_000_000_000)

        mutating func wait(minutes: ClosedRange<Int>) {
            now = now.advanced(by: .seconds(60 * Int.random(in: minutes, using: &random)))
        }

        /// Returns a time within two hours, two days, three months or two years of `center`, or sometimes nil.
        mutating func time(near center: Instant) -> Instant? {
            guard Int.random(in: 0..<8, using: &random) > 0 else { return nil }
            let minutes = [120, 2_880, 130_000, 1_050_000][Int.random(in: 0..<4, using: &random)]
            return center.advanced(by: .seconds(60 * Int.random(in: -minutes / 2...minutes, using: &random)))
        }

        mutating func period(near center: Instant) -> (starts: Instant?, ends: Instant?) {
            let first = time(near: center)
            let second = time(near: first ?? center)
            guard let first, let second else { return (first, second) }
            return (min(first, second), max(first, second))
        }

        mutating func event() -> EventDetails {
            var details = EventDetails(name: "Concert")
            (details.starts, details.ends) = period(near: now)
            details.timeZone = ["Europe/London", "America/New_York", nil].randomElement(using: &random) ?? nil
            return details
        }

        mutating func plan() throws -> Plan {
            let details = event()
            let currency = try require(Currency("USD"))
            let event = Event(id: EventID(1), owner: UserID(2), organization: nil, currency: currency, details: details)
            var seat = TicketTypeDetails(name: "Seat", price: 100)
            (seat.saleStarts, seat.saleEnds) = period(near: details.starts ?? now)
            seat.refundableUntil = time(near: details.starts ?? now)
            var code = PromoCode("EARLY", for: event.id, discount: .percent(10))
            (code.starts, code.ends) = period(near: now)
            return Plan(event: details, type: TicketType(id: TicketTypeID(3), of: event, seat, made: now), code: code)
        }
    }

    @Test func movingAndMovingBackRestoresEveryDate() throws {
        for seed in UInt64(1)...1_000 {
            var plans = RandomPlans(random: SeededGenerator(seed: seed))
            var plan = try plans.plan()
            // Earlier moves that were meant, some of them recent enough to count as corrected.
            for _ in 0..<seed % 3 {
                try plan.move(to: plans.event(), at: plans.now)
                plans.wait(minutes: 1...3_000)
            }
            let before = plan
            for _ in 0...seed % 2 {
                try plan.move(to: plans.event(), at: plans.now)
                plans.wait(minutes: 1...1_439)
            }
            try plan.move(to: before.event, at: plans.now)
            expectEqual(plan.dates, before.dates, "seed \(seed)")
            let sold = before.type.termsRevision
            expectEqual(plan.deadlines(through: sold), before.deadlines(through: sold), "seed \(seed)")
        }
    }

    @Test func aCorrectionToAnotherDateHasTheResultOfOneMove() throws {
        for seed in UInt64(1)...500 {
            var plans = RandomPlans(random: SeededGenerator(seed: seed))
            var direct = try plans.plan()
            var corrected = direct
            let meant = plans.event()
            try direct.move(to: meant, at: plans.now)
            try corrected.move(to: plans.event(), at: plans.now)
            plans.wait(minutes: 1...1_439)
            try corrected.move(to: meant, at: plans.now)
            expectEqual(corrected.dates, direct.dates, "seed \(seed)")
            expectEqual(corrected.deadlines(through: 0), direct.deadlines(through: 0), "seed \(seed)")
        }
    }
}
