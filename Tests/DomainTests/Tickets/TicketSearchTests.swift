import Domain
import DomainHarness
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainTickets

@Suite struct TicketSearchTests {
    private let platform = TicketFixture()
    private let event: EventID
    private let lawn: TicketTypeID

    init() async throws {
        event = try await platform.event()
        lawn = try await platform.type(of: event) {
            $0.name = "Lawn"
            $0.placesPerUser = 100
            $0.isTransferable = true
        }
    }

    private func search(_ text: String, pageSize: Int = 2) async throws -> [TicketID] {
        try await ListCursor(pageSize: pageSize) {
            try await platform.tickets.guests.entries(of: event, matching: text, for: TicketFixture.organizer, $0)
        }.collect().map(\.ticket.id)
    }

    private func name(_ ticket: TicketID, _ name: String) async throws {
        try await platform.tickets.attendees.setAttendee(
            TicketAttendee(name: name),
            of: ticket,
            by: TicketFixture.organizer
        )
    }

    @Test func theDoorFindsAGuestBeforeAnyJobHasRun() async throws {
        let guest = try await platform.signUp("late", name: "Lena Latecomer")
        let sold = try await platform.register(guest, 1, of: lawn, at: event)
        try await expectEqual(search("latecomer"), sold)
    }

    @Test func resultsAreTheSameForMigratedPendingAndListedTickets() async throws {
        let annual = try await platform.type(of: event) { $0.name = "Annual pass" }
        func sell() async throws {
            for (number, text) in ["Ann Müller", "Ali O’Neil", "Bo Li", "王小明", "Jo Wolfeschlegelsteinhausen"]
                .enumerated()
            {
                let user = try await platform.signUp("user2\(number)", name: text)
                let sold = try await platform.register(user, 2, of: number == 1 ? annual : lawn, at: event)
                if number == 2 { try await name(sold[0], "Lawrence Passmore") }
            }
        }
        func compare() async throws {
            let all = try await platform.tickets.guests.entries(of: event, for: TicketFixture.organizer, PageRequest())
            for text in [
                "ann", "MULLER ann", "li", "r", "oneil", "明", "lawn", "law pass", "ann lawn", "bo more",
                "user13@example.org", "wolfeschlegelsteinhausen", "nobody", "?",
            ] {
                let expected = all.items.filter {
                    TextSearch(text).matches($0.name, $0.buyerName, $0.email, $0.typeName)
                }
                expectEqual(expected.isEmpty, ["nobody", "?"].contains(text))
                try await expectEqual(search(text), expected.map(\.ticket.id), "\(text)")
            }
            try await expectEqual(platform.breaches(), [])
        }
        try await FrozenRows("unlisted-tickets").migrate(in: platform.model, platform.services)
        try await compare()
        try await sell()
        try await compare()
        try await platform.runJobs()
        expect(try await platform.services.database.snapshot().pendingTickets(of: event).isEmpty)
        try await compare()
    }

    @Test func listingsOfBothLevelsMatchAnyPartOfAMailboxAndTheBeginningsOfItsDomain() async throws {
        var sold: [TicketID] = []
        var entries: [Int] = []
        for level in [8, 9] as [FeatureLevel] {
            platform.model.level = level
            let user = try await platform.signUp("guest\(sold.count)", name: "Joanna", email: "jsmith@brightwell.org")
            sold += try await platform.register(user, 1, of: lawn, at: event)
            try await platform.runJobs()
            entries.append(try platform.model.contents.count { try KeyReader($0.key).table == .ticketWords })
        }
        expectEqual(entries, [25, 25 + 14])
        for text in ["ann", "smith", "h", "bright", "jsmith@brightwell.org", "anna org"] {
            try await expectEqual(search(text), sold, "\(text)")
        }
        try await expectEqual(search("well"), [])
        try await expectEqual(platform.breaches(), [])
    }

    @Test func theIndexFollowsAttendeesProfilesTransfersAndTypes() async throws {
        let ada = try await platform.signUp("ada", name: "Ada Byron")
        _ = try await platform.signUp("bob", name: "Bob Stone")
        let sold = try await platform.register(ada, 30, of: lawn, at: event)
        try await platform.runJobs()
        try await name(sold[1], "Grace")
        try await expectEqual(search("grace"), [sold[1]])
        try await platform.transfer(sold[1], from: ada, to: "bob")
        try await platform.runJobs()
        try await expectEqual(search("grace") + search("stone"), [])
        let version = try await platform.accounts.user(ada).version
        _ = try await platform.accounts.update(ada, ifVersion: version) { $0.name = "Ada Lovelace" }
        try await platform.change(lawn, of: event) { $0.name = "Meadow" }
        try await platform.runJobs()
        try await expectEqual(search("lovelace meadow"), sold)
        expect(!platform.model.contents.contains { $0.key.contains(Array("byron".utf8)) })
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aRebuildFromAnOlderSnapshotKeepsANewerName() async throws {
        let sold = try await platform.register(TicketFixture.buyer, of: lawn, at: event)
        let database = platform.services.database
        let writer = ListingWriter(database)
        let stale = try await writer.plan([TicketIndexEntry(sold[0], of: event)], database.snapshot())
        try await name(sold[0], "Grace")
        try await platform.runJobs()
        try await writer.commit(stale)
        try await expectEqual(search("grace"), sold)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func theLargestSaleWithALongNameFitsItsTransactions() async throws {
        let user = try await platform.signUp("long", name: (100..<150).map { "x\($0)" }.joined())
        let sold = try await platform.register(user, ReservationDraft.placesLimit, of: lawn, at: event)
        try await platform.runJobs()
        expect(try await platform.services.database.snapshot().pendingTickets(of: event).isEmpty)
        try await expectEqual(search("x148x149", pageSize: 60), sold)
    }

    @Test func verificationFindsATicketThatIsNeitherListedNorPending() async throws {
        let sold = try await platform.register(TicketFixture.buyer, of: lawn, at: event)
        let pending: [Table] = [.pendingListings, .pendingListingsOfUsers, .pendingListingCounts]
        for key in platform.model.contents.map(\.key) where try pending.contains(KeyReader(key).table) {
            platform.model.damage(key, nil)
        }
        try await expectEqual(
            platform.breaches(),
            [
                "ticket-listing: 1 tickets are neither listed nor pending, the first is \(sold[0])"
            ]
        )
    }

    @Test func aSearchReadsAsManyRowsAmongTenTimesTheTickets() async throws {
        var rows: [Int] = []
        for (buyers, name) in [(0..<20, "Quill"), (20..<200, "Zweig")] {
            for number in buyers {
                let user = try await platform.signUp("user\(number)", name: "Li", email: "li@li.li")
                try await platform.register(user, 100, of: lawn, at: event)
            }
            let last = try await platform.register(platform.signUp(name, name: "Li " + name), of: lawn, at: event)
            try await platform.runJobs()
            let before = platform.model.rowsRead
            for text in [name, "li " + name, "lawn " + name] { try await expectEqual(search(text, pageSize: 50), last) }
            try await expectEqual(search("nobody"), [])
            rows.append(platform.model.rowsRead - before)
        }
        expectComparison(rows[0], <, 500, "\(rows)")
        expectComparison(rows[1], <=, rows[0] * 11 / 10, "\(rows)")
    }
}
