import Domain
import Raft
import TestAssertions
import Testing

@testable import APITestSupport

/// A year's gifts, as a platform exports them twice, a bank lists them twice, and the treasurer has recorded a few.
@Suite struct OverlappingImportTests {
    private struct Gift {
        let number: Int
        let donor: (name: String, atBank: String)
        let amount: Int
        let day: CalendarDate
        /// Days until it reaches the bank. Nil if the bank does not list it.
        let delay: Int?
        let isOnPlatform: Bool
        /// Only the platform's later export knows.
        let refund: Int
    }

    private typealias File = (header: String, rows: [(gift: Gift, text: String)])

    private static let donors = [
        ("Ada Alder", "MRS A ALDER"), ("Jörg Müller", "JOERG MUELLER"), ("Ben Birch", "Birch, Ben"),
        ("Bea Birch", "Bea Birch"),
    ]

    /// A donor often gives the same amount twice within two days.
    private static func gifts(_ random: inout SeededGenerator) throws -> [Gift] {
        let start = try require(CalendarDate("2024-01-10"))
        var gifts: [Gift] = []
        for fortnight in 0..<24 {
            let donor = try require(donors.randomElement(using: &random))
            for _ in 0...Int.random(in: 0...1, using: &random) {
                let place = Int.random(in: 0..<6, using: &random)
                let gift = Gift(
                    number: gifts.count,
                    donor: donor,
                    amount: place == 5 ? 25 : 10,
                    day: start.adding(days: 14 * fortnight + Int.random(in: 0...2, using: &random)),
                    delay: place == 0 ? nil : Int.random(in: 0...3, using: &random),
                    isOnPlatform: place != 1,
                    refund: Int.random(in: 0..<5, using: &random) == 0 && place != 1 && fortnight >= 8 ? 4 : 0
                )
                gifts.append(gift)
            }
        }
        return gifts
    }

    private static func files(_ gifts: [Gift], idPrefix: String) -> [File] {
        func platform(_ gifts: ArraySlice<Gift>, isLater: Bool) -> File {
            let rows = gifts.filter(\.isOnPlatform).map { gift in
                let cells = [
                    "\(idPrefix)\(1_000 + gift.number)", gift.donor.name, "\(gift.amount)", "\(gift.day)",
                    "\(isLater ? gift.refund : 0)", isLater ? "2 New Road" : "1 Old Road",
                    "\(gift.donor.name.prefix(3).filter(\.isASCII))@example.org",
                ]
                return (gift, cells.joined(separator: ","))
            }
            return ("Transaction ID,Name,Amount,Date,Refund Amount,Address,Email", rows)
        }
        func bank(_ gifts: ArraySlice<Gift>) -> File {
            let rows = gifts.reversed().compactMap { gift in
                gift.delay.map {
                    (gift, "\(gift.day.adding(days: $0));\(gift.donor.atBank);\(gift.amount),00;B\(gift.number)")
                }
            }
            return ("Buchungstag;Auftraggeber;Betrag;Referenz", rows)
        }
        let half = gifts.count / 2
        let most = 3 * gifts.count / 4
        return [
            platform(gifts[..<most], isLater: false), platform(gifts[7...], isLater: true), bank(gifts[..<most]),
            bank(gifts[half...]),
        ]
    }

    @Test(arguments: 0..<8 as Range<UInt64>)
    func eachGiftIsBookedOnceInAnyOrderAndUndoingRestoresTheBooks(seed: UInt64) async throws {
        try await DonorScene.run { scene in
            var random = SeededGenerator(seed: seed)
            let gifts = try Self.gifts(&random)
            var booked: Set<Int> = []
            for gift in gifts where Int.random(in: 0..<8, using: &random) == 0 {
                try await scene.record(
                    100 * gift.amount,
                    on: "\(gift.day)",
                    #", "donor": {"name": "\#(gift.donor.name)"}"#
                )
                booked.insert(gift.number)
            }
            try await scene.runJobs()

            var history: [(upload: APIResponse, booksBefore: [String])] = []
            for file in Self.files(gifts, idPrefix: seed.isMultiple(of: 2) ? "ch_" : "T").shuffled(using: &random) {
                let before = try await scene.books()
                var preview = try await scene.upload(
                    ([file.header] + file.rows.map(\.text)).joined(separator: "\n").utf8
                )
                while case let open = try await scene.importRows(preview, "open"), !open.isEmpty {
                    let similar = open.filter { $0["question"].string == "probablyKnown" }
                    if similar.isEmpty {
                        let donors = #"{"acceptProposals": true, "otherAnswers": {"donor": "book"}}"#
                        preview = try await scene.correctImport(preview, donors)
                        try await expectEqual(scene.importRows(preview, "open"), [])
                        break
                    }
                    let answers = similar.compactMap(\.["line"].int).map {
                        ($0, booked.contains(file.rows[$0 - 2].gift.number) ? "skip" : "book")
                    }
                    preview = try await scene.answerRows(preview, Dictionary(uniqueKeysWithValues: answers))
                }
                let new = file.rows.count { booked.insert($0.gift.number).inserted }
                expectEqual(preview.json["plan"]["bookable"].int, new)
                try await expectEqual(scene.finish(preview)["progress"]["booked"].int, new)
                history.append((preview, before))
            }
            expectEqual(booked.count, gifts.count)
            try await expectEqual(scene.items("/gifts?limit=100").count, gifts.count)
            try await expectEqual(scene.offline(), Int64(gifts.reduce(0) { $0 + 100 * ($1.amount - $1.refund) }))

            for (upload, before) in history.reversed() {
                try await expectEqual(scene.finish(upload, "undo")["status"].string, "undone")
                try await expectEqual(scene.books(), before)
            }
        }
    }
}
