import Domain
import DomainHarness
import KVStore
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainDispatch
@testable import DomainMeetings
@testable import DomainPayments
@testable import DomainReports
@testable import DomainSupport
@testable import DomainTickets
@testable import ModelStore

/// Pins the keys and values that fixed scenarios store, so that a review sees each change of stored data.
@Suite struct StoredRowsTests {
    private static let response = RecordedResponse(status: 200, content: [])

    @Test func supportCases() async throws {
        let world = try await DispatchFixture()
        let rows = RowDump(world.model)
        let cases = world.registry[SupportCases.self]
        let agent = Actor(user: world.mia, roles: [.donor, .agent])
        let requester = Actor(user: world.rita, roles: .donor)
        let ids = [SupportCaseID(9_001), SupportCaseID(9_002), SupportCaseID(9_003)]
        for id in ids {
            let first = SupportMessageDraft(SupportMessageID(id.rawValue + 100), text: "Hi", author: .user(world.rita))
            try await rows.step {
                try await world.database.transact { try await cases.open(id, subject: "Receipt", first, in: $0) }
            }
        }
        try await rows.step { try await cases.take(.claim, in: ids[0], by: agent, once: nil) { _ in Self.response } }
        for actor in [agent, requester] {
            try await rows.step {
                try await cases.post(.init(text: "Hello"), to: ids[0], by: actor, once: nil) { _ in Self.response }
            }
        }
        var edit = SupportCases.Edit()
        edit.priority = .urgent
        try await rows.step {
            try await cases.edit(ids[2], edit, seen: cases.read(ids[2], for: agent).stored.version, by: agent)
        }
        try await rows.step { try await cases.merge(ids[1], into: ids[0], by: agent, once: nil) { _ in Self.response } }
        try await rows.step { try await cases.take(.close, in: ids[0], by: agent, once: nil) { _ in Self.response } }
        try rows.expect(matches: "support")
    }

    @Test func accountsAndOrganizations() async throws {
        let fixture = TestDomain()
        let rows = RowDump(fixture.model)
        let organizations = fixture.organizations
        let owner = try await rows.step { try await fixture.user("olga").actor }
        let member = try await rows.step { try await fixture.user("mona").actor.user }
        let made = try await rows.step { try await fixture.organization("Water", owner) }
        let id = made.record.id
        try await rows.step { try await organizations.rename(id, to: "Wells", ifVersion: made.version, owner) }
        for role in [OrganizationRole.manager, .member] {
            try await rows.step { try await organizations.setRole(role, of: member, in: id, owner) }
        }
        try await rows.step { try await organizations.remove(member, from: id, owner) }
        let token = try await rows.step { try await fixture.session("olga").refreshToken }
        try await rows.step { try await fixture.accounts.refresh(token) }
        fixture.model.advance(by: .seconds(11))
        let reused = try await rows.step { try? await fixture.accounts.refresh(token) }
        expectNil(reused)
        try rows.expect(matches: "accounts")
    }

    @Test func eventsAndTickets() async throws {
        let platform = TicketFixture()
        let rows = RowDump(platform.model)
        let event = try await rows.step { try await platform.event(capacity: 3) }
        let type = try await rows.step { try await platform.type(of: event, price: 100) }
        try await rows.step { try await platform.fund() }
        let bought = try await rows.step { try await platform.buy([(type, 2)], at: event) }
        let held = try await rows.step { try await platform.reserve([(type, 1)], at: event, key: "a") }
        try await rows.step {
            try await platform.tickets.waitlist.join(event, for: type, quantity: 1, once: nil, by: UserID(11)) { _ in
                Self.response
            }
        }
        try await rows.step {
            try await platform.tickets.reservations.release(ReservationID(held.ids[0]), by: TicketFixture.buyer)
        }
        try await rows.step { try await platform.scan(bought.codes[0], nonce: "a") }
        let key = TestDomain.key("refund", TicketFixture.organizer)
        try await rows.step {
            try await platform.tickets.reservations.refund(ReservationID(bought.ids[0]), RefundDraft(), once: key) {
                _ in Self.response
            }
        }
        try await rows.step { try await platform.changeCapacity(of: event, to: 5) }
        try await rows.step { try await platform.bring(event, to: .cancelled) }
        try rows.expect(matches: "tickets")
    }

    @Test func paymentsRefundsAndPayouts() async throws {
        let platform = CardFixture()
        let rows = RowDump(platform.model)
        let cause = try await rows.step { try await platform.money.cause() }
        let gift = try await rows.step { try await platform.give([(cause, 1_000)], key: "a") }
        try await rows.step { try await platform.refund(gift.ids[0], [(cause, 300)], key: "b") }
        try await rows.step { try await platform.take(2_000, key: "c") }
        try await rows.step { try await platform.money.give([(cause, 2_000)], key: "d") }
        let payouts = Payouts(platform.services, organizers: TestDomain.OneOrganizer())
        let order = PayoutOrder(from: .gifts, of: cause, 500, to: "DE00 1234", by: TestDomain.organizer)
        let payout = try await rows.step {
            try await payouts.request(order, once: TestDomain.key("e", TestDomain.organizer)) {
                RecordedResponse(status: 201, content: Array($0.id.description.utf8))
            }
        }
        let id = PayoutID(try require(payout.ids.first))
        for step in [Payout.Step.approve, .pay] {
            try await rows.step { try await payouts.decide(id, .init(step, by: UserID(1), isPrivileged: true)) }
        }
        platform.behaviors.set([.responseLost])
        try await rows.step { try await platform.give([(cause, 700)], key: "f") }
        try await rows.step { try await platform.runJobsEachSecond(for: 60) }
        try rows.expect(matches: "payments")
    }

    @Test func dispatchOrders() async throws {
        let world = try await DispatchFixture()
        let rows = RowDump(world.model)
        let alan = try await rows.step { try await world.associate("alan") }
        let service = try await rows.step { try await world.service() }
        let request = try await rows.step { try await world.request(service) }
        try await rows.step { try await world.decline(alan) }
        try await rows.step { try await world.cancel(request) }
        try await rows.step { try await world.request(service) }
        let order = try await rows.step { try await world.accept(alan) }
        for step in [OrderStep.arrive(code: nil), .start(code: order.code), .stop] {
            try await rows.step { try await world.take(step, on: order.id, by: alan) }
        }
        try await rows.step { try await world.take(.waive(reason: "Late"), on: order.id, by: world.mia) }
        try rows.expect(matches: "dispatch")
    }

    @Test func reports() async throws {
        let world = try await QueryFixture()
        let rows = RowDump(world.model)
        try await rows.step { try await world.giveToEvents(2) }
        try await rows.step { try await world.request() }
        for _ in 0..<4 { try await rows.step { try await world.runReportJobs() } }
        try await rows.step { try await world.runReportJobs(after: .seconds(100 * 86_400)) }
        try rows.expect(matches: "reports")
    }

    @Test func meetings() async throws {
        let world = try await MeetingFixture()
        let rows = RowDump(world.model)
        let id = try await rows.step { try await world.create("2027-03-09T10:00", "FREQ=WEEKLY;COUNT=2") }
        try await rows.step { try await world.invite(["berta", "guest@example.org"], to: id) }
        try await rows.step { try await world.change(id) { $0.start = MeetingFixture.local("2027-03-09T11:00") } }
        for time in ["2027-03-10T00:00", "2027-04-01T00:00"] {
            try await rows.step { try await world.advance(to: time) }
        }
        try rows.expect(matches: "meetings")
    }
}
