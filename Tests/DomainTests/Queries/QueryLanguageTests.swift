import Domain
import Raft
import TestAssertions
import Testing

@Suite struct QueryLanguageTests {
    private func error(in text: String) -> QueryError? {
        do {
            _ = try QueryPlan(text)
            return nil
        } catch {
            return error
        }
    }

    /// Each line has the code, a query with `^` at the expected position, and a part of the expected detail.
    private static let mistakes = """
        syntax | ^ | ends too early
        syntax | select id from gifts where  ^ | ends too early
        syntax | select id from gifts where message = 'open^ | column 38
        syntax | select ^* from gifts | Name the columns
        syntax | select ^from gifts | a column
        syntax | select id ^amount from gifts | “from”
        syntax | select id, ^from gifts | a column
        syntax | select sum(^*) from gifts | a column
        syntax | select ^median(amount) from gifts | avg
        syntax | select id as ^'x' from gifts | a name
        syntax | select id from gifts; ^drop table gifts | the end
        syntax | select id from gifts where amount > ^12.5000 | three decimals
        syntax | select id from gifts where amount > ^£1000 | without “£”
        syntax | select id from gifts where amount > 1.00 ^\u{200B} | U+200B
        syntax | select id from gifts where amount > 1.00 ^§ | “§”
        syntax | select id from gifts where amount > ^99999999999999999999 | too large
        syntax | select id from gifts where at > ^2027-03-28 | single quotes
        syntax | select id from gifts where currency = ^"EUR" | single quotes
        syntax | select id from gifts where currency = ^EUR | single quotes
        syntax | select id from gifts where amount between 1 ^or 2 | “and”
        syntax | select id from gifts where donor = ^null | is null
        syntax | select id from gifts where donor not ^null | is not null
        syntax | select id from gifts where day(at) ^'x' | !=
        syntax | select id from gifts where at > ^:now | :from
        syntax | select id from gifts where (amount = 1 ^limit 1 | “)”
        syntax | select id from gifts where message = '🎉ü' ^€ | “€”
        syntax | select id from gifts order by ^2 | from 1 to 1
        syntax | select id from gifts limit ^-1 | number of rows
        syntax | select id from gifts limit 1 ^order by id | the end
        syntax | select id ^id from gifts where € | “from”
        unknown-table | select nothing from ^users | movements
        unknown-column | select ^email from gifts where other = 1 | donor, message
        unknown-column | select id from refunds where ^donor is null | reason
        unknown-column | select id from gifts order by ^size | amount
        unknown-column | select ^a + 1 as a from gifts group by a | amount
        unknown-column | select sum(amount) from gifts group by ^curency | currency
        wrong-type | select sum(^donor) from gifts | needs money
        wrong-type | select day(^amount) from gifts | needs a time
        wrong-type | select id from gifts where amount = ^'12' | such as 12.50
        wrong-type | select id from gifts where amount >= ^1000 | 1000.00 for major units such as pounds
        wrong-type | select id from gifts where ^1000 <= amount | write 10.00, or minor(1000)
        wrong-type | select id from gifts where amount between 0 and ^-5 | write -0.05
        wrong-type | select id from gifts where amount in (0, 1.00, ^7) | 7.00
        wrong-type | select amount + ^500 from gifts | 500.00
        wrong-type | select ^500 - amount from gifts | 500.00
        wrong-type | select amount % ^100 from gifts | 100.00
        wrong-type | select id from gifts where amount > ^10 * 100 | minor(10 * 100)
        wrong-type | select currency, sum(amount) as given from gifts group by currency having given > ^9 | 9.00
        wrong-type | select currency from gifts group by currency having ^count(*) < sum(amount) | minor(count(*))
        wrong-type | select amount * ^0.25 from gifts | * 25 / 100
        wrong-type | select ^1.00 from gifts | compared with money
        wrong-type | select ^minor(1) from gifts | compared with money
        wrong-type | select id from gifts where amount > minor(^returned) | whole number
        wrong-type | select id from orders where minutes > ^1.5 | whole number
        wrong-type | select id from orders where amount in (^minor(minutes)) | such as 12.50
        wrong-type | select id from gifts where eventId = ^12 | single quotes
        wrong-type | select id from gifts where amount in (1.00, ^true) | such as 12.50
        wrong-type | select id from gifts where at < ^'2027-02-30' | local time
        wrong-type | select id from gifts where donor = ^:from | text
        wrong-type | select id from gifts where ^amount contains '1' | needs text
        wrong-type | select id from gifts where ^count(*) > 1 | many rows
        wrong-type | select count(*) from gifts group by ^max(at) | many rows
        wrong-type | select ^amount * returned from gifts | money with money
        wrong-type | select ^at + 1 from gifts | a time
        wrong-type | select id from gifts where amount > ^at | a time
        wrong-type | select max(^count(*)) from gifts | many rows
        not-grouped | select distinct event from gifts order by ^at | distinct
        not-grouped | select event from gifts group by event having ^amount > 1.00 | group by
        mixed-currencies | select 100 * ^sum(returned) / sum(amount) from gifts | mix
        mixed-currencies | select event from gifts group by event having ^sum(amount) > 1.00 | mix
        not-grouped | select ^event, count(*) from gifts | group by
        not-grouped | select event, ^day(at) from gifts group by event, month(at) | group by
        not-grouped | select count(*) from gifts group by event order by ^at | group by
        mixed-currencies | select ^sum(amount) from gifts | currency = 'EUR'
        mixed-currencies | select event, ^max(returned) from gifts group by event | group by
        mixed-currencies | select ^avg(amount) from gifts where currency = 'EUR' or amount > 1.00 | mix
        mixed-currencies | select ^min(amount) from gifts where not currency = 'EUR' | mix
        mixed-currencies | select ^sum(amount) from gifts where currency = 'EUR' or currency = 'USD' | mix
        mixed-currencies | select ^sum(amount) from gifts where currency in ('EUR', 'USD') | mix
        mixed-currencies | select ^sum(amount) from gifts where not (currency != 'EUR' and amount > 1.00) | mix
        mixed-currencies | select event from gifts group by event order by ^sum(amount) | mix
        """

    @Test func errorsNameTheFirstWrongWord() throws {
        for line in Self.mistakes.split(separator: "\n") {
            let parts = line.split(separator: " | ").map(String.init)
            let column = parts[1].unicodeScalars.prefix { $0 != "^" }.count + 1
            let found = try require(error(in: parts[1].replacing("^", with: "")), "\(line)")
            expectEqual(found.code.rawValue, parts[0], "\(line): \(found)")
            expectEqual(found.line, 1, "\(line): \(found)")
            expectEqual(found.column, column, "\(line): \(found)")
            expectContains(found.detail, parts[2], "\(line): \(found)")
        }
    }

    @Test(arguments: ["\n", "\r\n", "\r"])
    func linesAreCountedWithAnyLineBreak(lineBreak: String) throws {
        let found = try require(error(in: ["select id", "", "\tfrom  presents"].joined(separator: lineBreak)))
        expectEqual(found.line, 3)
        expectEqual(found.column, 8)
        let early = try require(error(in: "select id" + lineBreak))
        expectEqual(early.line, 2)
        expectEqual(early.column, 1)
    }

    @Test(arguments: [
        "SELECT EventID FROM Gifts WHERE amount<-5.00 Or at>=:FROM LIMIT 0",
        "select\u{A0}id from gifts where currency = ‘EUR’ and message = 'Ada’s'",
        "select id from gifts where at >= '2027-03-28 10:00:30' and year(at) = 2027",
        "select sum(amount) from gifts where amount > 1.00 and (currency = 'EUR' and at < :to)",
        "select sum(amount) from gifts where currency = 'EUR' and amount < 5.00 or currency in ('EUR')",
        "select sum(amount) from gifts where not (currency != 'EUR' or amount > 1.00)",
        "select min(at), max(donor), count(*) from gifts",
        "select day(at) as Größe from gifts group by at order by größe desc, COUNT( * )",
        "select id as distinct, at as asc, donor as having, event as nulls from gifts order by asc desc, having, nulls",
        "select id from gifts where amount in (minor(-9223372036854775808), -1.0) and message = '--'",
    ])
    func ordinaryQueriesAreAccepted(text: String) throws { _ = try QueryPlan(text) }

    @Test(arguments: [
        "distinct id from gifts", "id from gifts;", "id from gifts -- all", "amount-1.00 from gifts", "(id) from gifts",
        "1 from gifts", "count(id) from gifts", "quarter(at) from gifts", "attendee from answers",
        "id as a from gifts group by a", "id from gifts order by 1", "id from gifts order by id asc",
        "id from gifts where amount <> 1.00", "id from gifts where amount > returned", "id from gifts where :to > at",
        "id from gifts where amount not in (1.00)", "id from gifts where day(at) is null",
    ])
    func lessCommonSyntaxIsAccepted(text: String) throws { _ = try QueryPlan("select " + text) }

    @Test func itemsAreNamedByTheirText() throws {
        let plan = try QueryPlan(
            "select month(at) as month, currency, SUM( amount ), count(*), max(at) from gifts group by month(at), currency"
        )
        expectEqual(plan.columns.map(\.name), ["month", "currency", "SUM( amount )", "count(*)", "max(at)"])
        expectEqual(plan.columns.map(\.type), [.text, .text, .money, .integer, .time])
    }

    @Test func theSizeOfAQueryIsLimited() {
        let start = "select id from gifts where "
        func tests(_ count: Int) -> String {
            start + Array(repeating: "id = ''", count: count).joined(separator: " or ")
        }
        expectNil(error(in: tests(50)))
        expectEqual(error(in: tests(51))?.column, tests(50).count + 5)
        func long(_ count: Int) -> String { start + "id = '" + String(repeating: "ü", count: count - 34) + "'" }
        expectNil(error(in: long(4_000)))
        expectEqual(error(in: long(4_001))?.column, 4_001)
        expectEqual(error(in: start + String(repeating: "(", count: 3_900))?.column, start.count + 101)
        expectEqual(error(in: "select id" + String(repeating: ",id", count: 100) + " from gifts")?.column, 308)
        func sum(_ count: Int) -> String { "select 1" + String(repeating: "+1", count: count) + " from gifts" }
        expectNil(error(in: sum(100)))
        expectEqual(error(in: sum(101))?.column, 209)
        expectEqual(error(in: "select " + String(repeating: "max(", count: 900))?.code, .syntax)
    }

    /// Mutates valid and invalid queries. None may trap, and each error must point into its text.
    @Test func fuzzedQueriesAreAcceptedOrLocated() {
        var generator = SeededGenerator(seed: 7)
        func draw(_ bound: Int) -> Int { Int(generator.next() % UInt64(bound)) }
        let mistakes = Self.mistakes.split(separator: "\n").map {
            $0.split(separator: " | ")[1].replacing("^", with: "")
        }
        let corpus = (mistakes.map(String.init) + DefaultReport.allCases.map(\.query)).map { $0.split(separator: " ") }
        let words =
            corpus.flatMap(\.self) + ["'", "''", "’", "(", ")", "-", ":", "\0", "\u{301}", "\n", "İ", "not", "0"]
        var accepted = 0
        for _ in 0..<3_000 {
            var parts = corpus[draw(corpus.count)]
            for _ in 0...draw(2) {
                let index = draw(parts.count + 1)
                parts.replaceSubrange(
                    index..<min(parts.count, index + draw(3)),
                    with: [words[draw(words.count)]].prefix(draw(3))
                )
            }
            var scalars = Array(parts.joined(separator: " ").unicodeScalars)
            if draw(4) == 0, !scalars.isEmpty { scalars.remove(at: draw(scalars.count)) }
            let text = String(String.UnicodeScalarView(scalars))
            guard let found = error(in: text) else {
                accepted += 1
                continue
            }
            let lines = scalars.split(separator: "\n", omittingEmptySubsequences: false)
            expect(lines.indices.contains(found.line - 1), "\(text): \(found)")
            expect(!found.detail.isEmpty, "\(text): \(found)")
            expect((0...lines[min(found.line, lines.count) - 1].count).contains(found.column - 1), "\(text): \(found)")
        }
        expectComparison(accepted, >, 30)
    }
}
