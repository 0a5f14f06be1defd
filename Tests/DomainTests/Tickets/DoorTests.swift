import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainAccounts
@testable import DomainCore
@testable import DomainTickets

/// A ticket admits one person once, at any door, and every scan has one result.
@Suite struct DoorTests {
    private let platform = TicketFixture()
    private let buyer = TicketFixture.buyer

    private func code(_ organization: OrganizationID? = nil) async throws -> (event: EventID, code: String) {
        let event = try await platform.event(organization: organization)
        let type = try await platform.type(of: event)
        return (event, try require(try await platform.buy([(type, 1)], at: event, key: "\(event)").codes.first))
    }

    @Test func oneConcurrentScanAdmitsTheHolder() async throws {
        let code = try await code().code
        let results = try await withThrowingTaskGroup(of: ScanVerdict.self) { group in
            for gate in 0..<20 {
                group.addTask { try await platform.scan(code, gate: "Gate \(gate)", nonce: "\(gate)").verdict }
            }
            return try await group.reduce(into: [ScanVerdict]()) { $0.append($1) }
        }
        expectEqual(results.filter { $0 == .valid }.count, 1)
        let others = Set(results.filter { $0 != .valid })
        expectEqual(others.count, 1)
        expect(others.isSubset(of: (0..<20).map { ScanVerdict.alreadyRedeemed(gate: "Gate \($0)") }), "\(others)")
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aRepeatedScanReturnsTheSameResult() async throws {
        let code = try await code().code
        let results = try await withThrowingTaskGroup(of: ScanResult.self) { group in
            for _ in 0..<20 { group.addTask { try await platform.scan(code, nonce: "a") } }
            return try await group.reduce(into: Set<ScanResult>()) { $0.insert($1) }
        }
        expectEqual(results.map(\.verdict), [.valid])
        try await expectEqual(platform.scan(code, nonce: "b").verdict, .alreadyRedeemed(gate: "North"))
        try await expectEqual(platform.scan(code, nonce: "a").verdict, .valid)
        try await expectEqual(platform.scan(" \(code)\n", nonce: "a").verdict, .valid)
    }

    @Test func forgedCodesAndTicketsOfOtherEventsAreRejected() async throws {
        let (event, code) = try await code()
        let (other, _) = try await self.code()
        var forged = Array(code.utf8)
        forged[70] = forged[70] == UInt8(ascii: "A") ? UInt8(ascii: "B") : UInt8(ascii: "A")
        for text in ["", "x", String(code.dropLast()), String(decoding: forged, as: UTF8.self)] {
            try await expectEqual(platform.scan(text, nonce: "a").verdict, .unknown, "\(text)")
        }
        try await expectEqual(platform.scan(code, nonce: "a") { $0.event = other }.verdict, .wrongEvent)
        try await expectEqual(platform.scan(code, nonce: "a", by: buyer).verdict, .wrongEvent)
        try await expectEqual(platform.scan(code, nonce: "a") { $0.event = event }.verdict, .valid)
    }

    /// Members of any role may scan tickets.
    @Test func staffAreTheMembersOfTheOrganization() async throws {
        let organizations = Organizations(platform.services)
        let accounts = Accounts(platform.services, secrets: SeededSecrets())
        func user(_ name: String) async throws -> UserID {
            let username = try require(Username(name))
            let profile = Profile(name: name, email: "\(name)@example.org")
            return try await accounts.signUp(.init(username: username, passwordHash: "", profile: profile)).record.id
        }
        let helper = try await user("helper")
        let organizer = Actor(user: TicketFixture.organizer, roles: .donor)
        let made = try await organizations.create(name: "Clean Water", organizer, once: nil) { organization in
            RecordedResponse(status: 201, content: Array(organization.id.description.utf8))
        }
        let organization = OrganizationID(try require(made.ids.first))
        let (event, code) = try await code(organization)
        try await expectEqual(platform.scan(code, nonce: "a", by: helper).verdict, .wrongEvent)
        _ = try await organizations.setRole(.member, of: helper, in: organization, organizer)
        try await expectEqual(platform.scan(code, nonce: "a", by: helper).verdict, .valid)
        try await expectEqual(platform.tickets.doors.list(of: event, for: helper, PageRequest()).tickets.items.count, 1)
    }

    @Test func aTransferredTicketHasANewCode() async throws {
        let accounts = Accounts(platform.services, secrets: SeededSecrets())
        let name = try require(Username("Grace"))
        let profile = Profile(name: "Grace", email: "grace@example.org")
        let grace = try await accounts.signUp(.init(username: name, passwordHash: "", profile: profile)).record.id
        let (event, code) = try await code()
        let ticket = try require(try await platform.tickets.holders.list(of: buyer, PageRequest()).items.first).ticket
            .id
        for _ in 0..<2 {
            let given = try await platform.tickets.holders.give(
                ticket,
                to: try require(Username("grace")),
                once: TestDomain.key("give", buyer)
            ) { shown in RecordedResponse(status: 200, content: Array((shown.code ?? "no code").utf8)) }
            expectEqual(given.conclusion, .answered(RecordedResponse(status: 200, content: Array("no code".utf8))))
        }
        expect(try await platform.tickets.holders.list(of: buyer, PageRequest()).items.isEmpty)
        let new = try require(try await platform.tickets.holders.ticket(ticket, for: grace).code)
        try await expectEqual(platform.scan(code, nonce: "a").verdict, .cancelled(.transferred))
        try await expectEqual(platform.scan(new, nonce: "b").verdict, .valid)
        try await platform.runJobs()
        let notices = try await platform.notifications.inbox.list(of: grace, PageRequest()).items
        expectEqual(notices.first?.kind, "ticket-transferred")
        let again = try await platform.tickets.holders.give(
            ticket,
            to: try require(Username("grace")),
            once: TestDomain.key("back", grace)
        ) { _ in RecordedResponse(status: 200, content: []) }
        expectEqual(again.refusal, "not-transferable")
        try await expectEqual(
            platform.tickets.doors.list(of: event, for: TicketFixture.organizer, PageRequest()).tickets
                .items[0].revision,
            2
        )
        try await platform.bring(event, to: .cancelled)
        try await platform.runJobs()
        let kinds = try await platform.notifications.inbox.list(of: grace, PageRequest()).items.map(\.kind)
        expectContains(kinds, "ticket-cancelled")
        expectNotContains(kinds, "ticket-ended")
        try await expectEqual(platform.breaches(), [])
    }

    /// An offline door admits guests from its list, and uploads its scans later.
    @Test func duplicateAdmissionsAreFlaggedOnUpload() async throws {
        let (event, code) = try await code()
        let earlier = Instant(milliseconds: 1_000)
        try await expectEqual(platform.scan(code, gate: "North", nonce: "n") { $0.scannedAt = earlier }.verdict, .valid)
        let second = try await platform.scan(code, gate: "South", nonce: "s") { $0.scannedAt = earlier }
        expectEqual(second.verdict, .alreadyRedeemed(gate: "North"))
        // An online scan is rejected immediately, so it is not flagged.
        _ = try await platform.scan(code, gate: "West", nonce: "w")
        let staff = TicketFixture.organizer
        let all = try await platform.tickets.doors.checkIns(at: event, isFlagged: false, for: staff, PageRequest())
        let flagged = try await platform.tickets.doors.checkIns(at: event, isFlagged: true, for: staff, PageRequest())
        expectEqual(all.items.map(\.gate), ["West", "South", "North"])
        expectEqual(flagged.items.map(\.gate), ["South"])
        await expectThrows(DomainError.notFound) {
            try await platform.tickets.doors.checkIns(at: event, isFlagged: true, for: buyer, PageRequest())
        }
        try await expectEqual(platform.breaches(), [])
    }

    @Test func ticketsOfACancelledEventAreNotAdmitted() async throws {
        let (event, code) = try await code()
        try await platform.bring(event, to: .cancelled)
        try await expectEqual(platform.scan(code, nonce: "a").verdict, .cancelled(.eventCancelled))
        let own = try await platform.tickets.holders.list(of: buyer, PageRequest()).items
        expectEqual(own.map(\.ticket.status), [.cancelled])
    }
}
