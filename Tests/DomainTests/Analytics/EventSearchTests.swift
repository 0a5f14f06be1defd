import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainEvents

@Suite struct EventSearchTests {
    private let platform = TestDomain()
    private static let hour: Int64 = 3_600

    @discardableResult
    private func make(
        _ name: String,
        _ description: String? = nil,
        startsIn starts: Int64? = nil,
        endsIn ends: Int64? = nil,
        by owner: UserID = TestDomain.organizer
    ) async throws -> EventID {
        var details = EventDetails(name: name)
        details.description = description
        let now = platform.services.now
        details.starts = starts.map { now.advanced(by: .seconds($0)) }
        details.ends = ends.map { now.advanced(by: .seconds($0)) }
        var id: EventID?
        let draft = Events.Draft(owner: owner, currency: TestDomain.usd, details: details)
        _ = try await platform.events.make(draft, once: nil) { event in
            id = event.id
            return RecordedResponse(status: 201, content: [])
        }
        return try require(id)
    }

    private func describe(_ id: EventID, as description: String) async throws {
        let version = try await platform.events.event(id).version
        _ = try await platform.events.change(id, seen: version, by: TestDomain.organizer) { event in
            var details = event.details
            details.description = description
            return details
        }
    }

    private func found(_ words: String, limit: Int = 50) async throws -> [EventID] {
        var filter = Events.Filter()
        filter.words = words
        var ids: [EventID] = []
        var next: [UInt8]?
        repeat {
            let page = try await platform.events.list(PageRequest(limit: limit, after: next), filter)
            expectComparison(page.items.count, <=, limit)
            ids += page.items.map(\.record.id)
            next = page.next
        } while next != nil
        return ids
    }

    @Test func foldingNormalizesCaseAccentsAndWidth() {
        expectEqual("CHILDREN’S Cafe\u{301} – Straße".searchable, "children's cafe - strasse")
        expectEqual("Ｇａｌａ\u{A0}２５ ٢٥ ﬁn so\u{AD}ft 𝐁𝐨𝐥𝐝".searchable, "gala 25 25 fin soft bold")
        expectEqual("ΟΔΟΣ".searchable, "οδός".searchable)
        expectEqual("İSTANBUL".searchable, "ıstanbul".searchable)
        expectEqual("Children’s well, 2027 🎉!".searchWords, ["childrens", "well", "2027", "🎉"])
        expect(TextSearch("o’neil ADA@").matches("Ada O'Neil", nil, "x"))
        expect(!TextSearch("ada x").matches("Ada"))
        expect(TextSearch(" ").isEmpty)
        expect(TextSearch("").matches("Ada"))
        expect(!TextSearch("?!").matches("Ada?!"))
    }

    @Test func foldingAnyTextIsStableAndFindsIt() {
        var state: UInt64 = 1
        func next(_ bound: UInt64) -> UInt64 {
            state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
            return (state >> 33) % bound
        }
        for _ in 0..<500 {
            let scalars = (0..<8).compactMap { _ in
                Unicode.Scalar(UInt32(next([0x80, 0x700, 0x3100, 0x2_0000][Int(next(4))])))
            }
            let text = String(String.UnicodeScalarView(scalars))
            let search = TextSearch(text)
            expectAll(text.searchWords, "\(scalars)") { !$0.isEmpty && $0.utf8.allSatisfy { $0 >= 0x30 } }
            expect(search.words.isEmpty || EventDetails(name: text).searchTerms.matches(search), "\(scalars)")
        }
    }

    @Test func typedWordsFindTheEvent() async throws {
        let well = try await make("The Children's well", "For a village in the north.")
        let concert = try await make("Benefizkonzert", "東京都のチャリティー")
        for words in ["children’s", "childrens", "CHILDREN", "well, village", "vill nor", "“well”"] {
            try await expectEqual(found(words), [well], "\(words)")
        }
        for words in ["konzert", "京都", "チャリティー"] { try await expectEqual(found(words), [concert], "\(words)") }
        for words in ["well konzert", "garden", "!?"] { try await expectEqual(found(words), [], "\(words)") }
    }

    @Test func longListsIntersectAndPageLikeAFilter() async throws {
        var names: [(id: EventID, name: String)] = []
        for number in 0..<330 {
            let words = [(2, "well"), (3, "wells"), (5, "oak"), (1, "n\(number)"), (329, "rare")]
            let name = words.filter { number % $0.0 == 0 }.map(\.1).joined(separator: " ")
            names.insert((try await make(name), name), at: 0)
        }
        for words in ["well", "wells", "well oak", "well wells", "n", "n1 well", "rare well", "n77"] {
            let expected = names.filter { TextSearch(words).matches($0.name) }.map(\.id)
            for limit in [7, 1_000] {
                try await expectEqual(found(words, limit: limit), expected, "\(words), \(limit)")
            }
        }
        try await expectEqual(platform.breaches(), [])
    }

    @Test func editsReplaceTheWordsOfTextsOfAnyLength() async throws {
        let event = try await make("A", "first")
        let letters = Array("abcdefghijklmnopqrstuvwxyz")
        // Indexed in full, by three bytes, and by the empty term.
        let texts = [
            (0..<400).map { "one\($0)" }, (0..<400).map { "two\($0)" }, (0..<600).map { "six\($0)" },
            (0..<600).map { "\(letters[$0 / 26])\(letters[$0 % 26])qq" },
        ]
        var earlier = "first"
        for words in texts {
            try await describe(event, as: words.joined(separator: " "))
            try await expectEqual(found(words[399]), [event])
            try await expectEqual(found(earlier), [])
            try await expectEqual(platform.breaches(), [])
            earlier = words[399]
        }
    }

    @Test func verificationFindsAMissingWord() async throws {
        let event = try await platform.events.event(make("Well")).record
        platform.model.damage(try require(Event.byWord.entries(event).first).key.bytes, nil)
        try await expectEqual(platform.breaches().map { $0.prefix(27) }, ["index: event-words: missing"])
    }

    @Test func theStartPageKeepsOldEventsAmongNewOnes() async throws {
        let cause = try await make("Cause")
        let tomorrow = try await make("Tomorrow", startsIn: 24 * Self.hour)
        let festival = try await make("Festival", startsIn: -50 * Self.hour, endsIn: 50 * Self.hour)
        let tonight = try await make("Tonight", startsIn: -Self.hour)
        try await make("Over", startsIn: -25 * Self.hour)
        let closed = try await make("Closed", startsIn: Self.hour)
        _ = try await platform.events.bring(closed, to: .closed, by: TestDomain.organizer, once: nil) { _ in
            RecordedResponse(status: 200, content: [])
        }
        var later: [EventID] = []
        for number in 0..<110 { later.append(try await make("Later", startsIn: (100 + Int64(number)) * Self.hour)) }
        let events = platform.events
        try await expectEqual(
            events.agenda(limit: 6, Events.Filter()).map(\.id),
            [festival, tonight, tomorrow] + later[..<3]
        )
        try await expectEqual(events.openCauses(limit: 3, Events.Filter()).map(\.id), [cause])
        expect(try await events.openCauses(in: Currency("EUR"), limit: 3, Events.Filter()).isEmpty)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func onlyApprovedOrganizersAreListed() async throws {
        let admin = Actor(user: UserID(91), roles: .admin)
        let own = try await make("Approved", by: admin.user)
        try await make("Unknown")
        var filter = Events.Filter()
        filter.listings = [.listed]
        expect(try await platform.events.openCauses(limit: 3, filter).isEmpty)
        try await platform.events.approveOrganizer(of: own, admin)
        try await expectEqual(platform.events.openCauses(limit: 3, filter).map(\.id), [own])
        _ = try await platform.events.setHidden(true, own, admin)
        expect(try await platform.events.openCauses(limit: 3, filter).isEmpty)
        try await expectEqual(platform.breaches(), [])
    }
}
