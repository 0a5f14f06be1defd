import Domain
import Foundation
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import TestTier
import Testing

@testable import API
@testable import APITestSupport
@testable import DomainCore
@testable import DomainDonors

@Suite(.serialized) struct DonorSearchCostTests {
    private static let sizes = TestTier.choose(short: [10_000], long: [10_000, 100_000])

    /// Four letters that no other number has.
    private static func surname(_ number: Int) -> String {
        let letters = Array("bcdfghjklmnpqrstvwxz")
        return String([1, 20, 400, 8_000].map { letters[number / $0 % 20] })
    }

    /// About 500 donors are called John, and as many Smith.
    private static func name(_ number: Int) -> String {
        switch number {
        case 100: "John Smith"
        case 101: "Johnny Smith"
        case 102..<1_100: (number.isMultiple(of: 2) ? "John " : "Smith ") + surname(number)
        default: "Ada " + surname(number)
        }
    }

    /// Stores the rows that the list and the search read of donors with one cheque each.
    private static func seed(_ count: Int, of organization: OrganizationID, in model: ModelBackend) async throws {
        let version = try await Database(model).snapshot().timestamp
        let entry = OfflineGiftEntry(amount: 1, date: CalendarDate(daysSince1970: 1), method: .cheque, donor: nil)
        let euro = try require(Currency("EUR"))
        let now = version.instant
        var rows: [IndexEntry] = []
        for number in 0..<count {
            let details = ContactDetails(name: name(number), email: "a\(number)@example.org")
            var record = DonorRecord(DonorID(UInt64(1 << 40 + number)), details, of: organization, user: nil, at: now)
            let gift = OfflineGift(
                OfflineGiftID(1),
                entry,
                from: record.id,
                to: EventID(1),
                of: organization,
                in: euro,
                at: now
            )
            record.count(gift, sign: 1)
            rows.append(IndexEntry(DonorRecord.table.key(record), record))
            rows += DonorRecord.table.indexes.flatMap { $0.entries(record) } + OfflineGift.byContact.entries(gift)
        }
        // The model inserts quickly only in key order.
        rows.sort { memcmp($0.key.bytes, $1.key.bytes, min($0.key.bytes.count, $1.key.bytes.count)) < 0 }
        for row in rows { model.restore(row.key.bytes, StoredEntry(.bytes(row.value), version: version)) }
    }

    @Test(arguments: sizes) func aSearchReadsAtMostAsMuchAsTwoPagesOfTheList(count: Int) async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let tess = try await client.user("tess")
            let model = server.backend
            try await Self.seed(count, of: require(OrganizationID(tess.id)), in: model)
            func cost(
                _ query: String,
                finds numbers: [Int],
                continues: Bool = false
            ) async throws -> (reads: Int, rows: Int, next: String?) {
                let reads = model.reads
                let rows = model.rowsRead
                let page = try await client.send(
                    .get,
                    "/v1/organizations/\(tess.id)/donors?limit=50&q=" + query,
                    as: tess
                ).json
                expectEqual(
                    page["items"].array?.map { $0["donor"]["email"].string },
                    numbers.map { "a\($0)@example.org" }
                )
                expectEqual(page["nextCursor"].string == nil, numbers.count < 50 && !continues)
                return (model.reads - reads, model.rowsRead - rows, page["nextCursor"].string)
            }
            let newest = Array((count - 50..<count).reversed())
            let list = try await cost("", finds: newest)
            expectComparison(list.rows, <, 200)
            let next = try require(try await cost("ada", finds: newest).next)
            let searches = [
                ("a1@example.org", [1]), (Self.surname(1), [1]), ("ada+" + Self.surname(1), [1]), ("nobody", []),
                ("nobody@example.org", []), ("ada", newest), ("ada&cursor=" + next, newest.map { $0 - 50 }),
            ]
            for (query, numbers) in searches {
                let search = try await cost(query, finds: numbers)
                expectComparison(search.reads, <=, 2 * list.reads, "\(query): \(search), \(list)")
                expectComparison(search.rows, <=, 2 * list.rows, "\(query): \(search), \(list)")
            }
            let common = try await cost("smith+john", finds: [100], continues: true)
            expectComparison(common.reads, <=, 2 * list.reads, "\(common), \(list)")
            expectComparison(common.rows, <=, 2 * list.rows, "\(common), \(list)")
            let further = try require(common.next)
            _ = try await cost("smith+john&cursor=" + further, finds: [101])
        }
    }
}
