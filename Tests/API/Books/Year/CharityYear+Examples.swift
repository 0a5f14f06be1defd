import Domain
import Foundation
import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

/// The manual's example queries. They are read from the manual, so a new or changed one fails until it has a prediction.
extension CharityYear {
    private static let manual = URL(filePath: #filePath).deletingLastPathComponent()
        .appending(path: "../../../../docs").standardized

    /// Returns the queries of all `sql` blocks and of all JSON members `query`, each on one line.
    private static func examples() throws -> [String] {
        let files = try FileManager.default.subpathsOfDirectory(atPath: manual.path).filter { $0.hasSuffix(".md") }
        return try files.sorted().flatMap { file in
            let text = try String(contentsOf: manual.appending(path: file), encoding: .utf8)
            func parts(after start: String, before end: String) -> [String] {
                text.components(separatedBy: start).dropFirst().map { $0.components(separatedBy: end)[0] }
            }
            let blocks = parts(after: "```sql", before: "```").flatMap {
                $0.components(separatedBy: "\nselect ").dropFirst()
            }
            return (blocks + parts(after: #""query": "select "#, before: "\"")).map {
                "select " + $0.split(whereSeparator: \.isWhitespace).joined(separator: " ")
            }
        }
    }

    func compareExamples() async throws {
        let days = try require(CalendarDate("2031-04-06"))..<require(CalendarDate("2032-04-06"))
        let predictions = predictions(during: days.lowerBound.description..<days.upperBound.description)
        let examples = try Self.examples()
        expectEqual(Set(examples), Set(predictions.keys), "Each example of the manual needs a prediction.")
        for example in examples {
            let text = example.replacing("'EUR'", with: "'USD'")
            let period = text.contains(":from") ? bounds(of: days) : ""
            let body = #"{"organizationId": "\#(scene.organization)", "query": "\#(text)"\#(period)}"#
            let result = try await send(.post, "/v1/queries", body).json
            expect(
                example,
                (result["rows"].array ?? []).map { ($0.array ?? []).map(\.plain) },
                predictions[example] ?? []
            )
            expectEqual(result["warnings"].array ?? [], [], "\(example)")
        }
    }

    private func predictions(during days: Range<String>) -> [String: [Row]] {
        let ranking = donors.sorted { $0.gifts.sum(\.net) > $1.gifts.sum(\.net) }
        let months = model.gifts.map { ([String($0.date.prefix(7)), "USD"], $0.gross) }
        let absent = model.items.filter { $0.isTicket && !$0.isAdmitted && $0.net > 0 }
        let gifts = model.income.filter { !$0.item.isTicket && days.contains($0.line.bookedOn) }
        let movements = model.movements.filter { days.contains($0.date) }
        return [
            "select month(at) as month, currency, sum(amount) as given from all_gifts group by month(at), currency":
                sums(months),
            """
            select donorId, donor, sum(net) as given, count(*) as gifts from all_gifts \
            where currency = 'EUR' and donorId is not null group by donorId, donor \
            having given >= 100.00 order by given desc limit 10
            """:
                ranking.filter { $0.gifts.sum(\.net) >= 10_000 }.prefix(10).map { person, gifts in
                    [person.id ?? "", person.name, gifts.sum(\.net), gifts.count]
                },
            "select event, type, count(*) as absent from tickets where status = 'valid' group by event, type":
                absent.map { [causes[$0.cause].name, $0.type, 1] },
            """
            select event, currency, sum(paid - paidBack) as raised from books \
            where at >= :from and at < :to and account = 'gifts' group by event, currency
            """:
                sums(gifts.map { ([causes[$0.item.cause].name, "USD"], $0.line.paid - $0.line.returned) }),
            """
            select account, kind, currency, sum(amount) from movements \
            where at >= :from and at < :to group by account, kind, currency
            """:
                sums(movements.map { ([$0.account, $0.kind, "USD"], $0.amount) }),
        ]
    }

    private func sums(_ rows: [([String], Int)]) -> [Row] {
        Dictionary(rows, uniquingKeysWith: +).map { $0.key + [String($0.value)] }
    }
}
