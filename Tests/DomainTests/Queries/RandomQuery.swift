import Domain
import Foundation
import Raft

/// A random valid query, together with a naive evaluation that shares no code with the executor. Local times are those
/// of Berlin, from Foundation.
struct RandomQuery {
    typealias Row = [String: QueryValue]

    private struct Value {
        let text: String
        let type: QueryType
        /// Takes the rows of a group, or a single row.
        let of: ([Row]) -> QueryValue
    }

    private struct Test {
        let text: String
        /// 0 for false, 1 for unknown and 2 for true, so that `and` is the minimum and `or` the maximum.
        let truth: (Row) -> Int
    }

    let table: QueryTable
    private var generator: SeededGenerator
    /// The rows from which literals are drawn.
    private let samples: [Row]
    private var items: [Value] = []
    private var filter: Test?
    private var groups: [Value] = []
    private var isAggregated = false
    private var order: [(item: Int, isDescending: Bool)] = []
    private var limit: Int?

    init(seed: UInt64, samples: [QueryTable: [Row]]) {
        generator = SeededGenerator(seed: seed)
        table = QueryTable.allCases[Int(seed % UInt64(QueryTable.allCases.count))]
        self.samples = samples[table] ?? []
        if draw(4) > 0 { filter = test(depth: 2) }
        isAggregated = draw(2) == 0
        if isAggregated {
            let hasMoney = table != .answers && draw(3) > 0
            groups = (0..<draw(3)).map { _ in scalar() } + (hasMoney ? [Self.column("currency", .text)] : [])
            items = groups.filter { _ in draw(4) > 0 }
            items += (0...draw(3)).map { _ in aggregate(ofMoney: hasMoney) }
        } else {
            items = (0...draw(4)).map { _ in scalar() }
        }
        order = (0..<draw(3)).map { _ in (draw(items.count), draw(2) == 0) }
        if draw(4) == 0 { limit = draw(8) }
    }

    var text: String {
        func clause(_ keyword: String, _ parts: [String]) -> String {
            parts.isEmpty ? "" : "\n\(keyword) \(parts.joined(separator: ", "))"
        }
        return clause("SELECT", items.enumerated().map { "\($1.text) as c\($0)" }) + " from \(table.rawValue)"
            + clause("where", filter.map { [$0.text] } ?? []) + clause("Group By", groups.map(\.text))
            + clause("order by", order.map { "c\($0.item)\($0.isDescending ? " desc" : "")" })
            + clause("limit", limit.map { [String($0)] } ?? [])
    }

    func evaluate(_ rows: [Row]) -> [[QueryValue]] {
        let kept = rows.filter { (filter?.truth($0) ?? 2) == 2 }
        var sets: [[Row]] = isAggregated && groups.isEmpty ? [[]] : []
        for row in kept {
            let index = sets.firstIndex { set in isAggregated && groups.allSatisfy { $0.of(set) == $0.of([row]) } }
            if let index { sets[index].append(row) } else { sets.append([row]) }
        }
        var result = sets.map { set in items.map { $0.of(set) } }
        // Stable sorts, from the least significant key.
        for (item, isDescending) in order.reversed() {
            result.sort { isDescending ? Self.sortsBefore($1[item], $0[item]) : Self.sortsBefore($0[item], $1[item]) }
        }
        return Array(result.prefix(limit ?? .max))
    }

    private static func sortsBefore(_ a: QueryValue, _ b: QueryValue) -> Bool {
        guard case .text(let left) = a, case .text(let right) = b, left.searchable != right.searchable else {
            return precedes(a, b)
        }
        return precedes(.text(left.searchable), .text(right.searchable))
    }

    // MARK: Values

    private mutating func draw(_ bound: Int) -> Int { Int(generator.next() % UInt64(bound)) }

    private mutating func pick<Item>(_ items: [Item]) -> Item { items[draw(items.count)] }

    private static func column(_ name: String, _ type: QueryType) -> Value {
        Value(text: name, type: type) { $0.first?[name] ?? .null }
    }

    private mutating func column(where isWanted: (QueryType) -> Bool = { _ in true }) -> Value {
        let column = pick(table.columns.filter { isWanted($0.type) })
        return Self.column(column.name, column.type)
    }

    private mutating func scalar() -> Value {
        guard draw(5) == 0 else { return column() }
        let time = column { $0 == .time }
        let unit = pick(["day", "week", "month", "year"])
        return Value(text: "\(unit)(\(time.text))", type: .text) { rows in
            guard case .time(let instant) = time.of(rows) else { return .null }
            let local = Self.wallClock(instant)
            // 1 January 1970 was a Thursday.
            let monday = local.advanced(by: .seconds(-86_400 * Int((local.milliseconds / 86_400_000 + 3) % 7)))
            let length = unit == "year" ? 4 : unit == "month" ? 7 : 10
            return .text(String((unit == "week" ? monday : local).description.prefix(length)))
        }
    }

    private mutating func aggregate(ofMoney hasMoney: Bool) -> Value {
        let function = pick(hasMoney ? ["count", "min", "max", "sum", "avg"] : ["count", "min", "max"])
        if function == "count" { return Value(text: "count(*)", type: .integer) { .integer(Int64($0.count)) } }
        let isSum = function == "sum" || function == "avg"
        let column = column { isSum ? $0 == .money : hasMoney || $0 != .money }
        return Value(text: "\(function)(\(column.text))", type: column.type) { rows in
            let values = rows.map { column.of([$0]) }.filter { $0 != .null }.sorted(by: Self.precedes)
            guard isSum else { return (function == "min" ? values.first : values.last) ?? .null }
            guard case .money(let money) = values.first else { return .null }
            let sum = values.reduce(0) { $0 + $1.minorUnits }
            let average = Int64((Double(sum) / Double(values.count)).rounded(.down))
            return .money(Money(function == "sum" ? sum : average, money.currency))
        }
    }

    // MARK: Tests

    private mutating func test(depth: Int) -> Test {
        guard depth > 0, draw(3) > 0 else { return simpleTest() }
        let a = test(depth: depth - 1)
        let b = test(depth: depth - 1)
        let c = simpleTest()
        switch draw(4) {
        case 0: return Test(text: "not \(a.text)") { 2 - a.truth($0) }
        case 1: return Test(text: "(\(a.text) AND \(b.text))") { min(a.truth($0), b.truth($0)) }
        case 2: return Test(text: "(\(a.text) or \(b.text))") { max(a.truth($0), b.truth($0)) }
        default:
            return Test(text: "(\(a.text) or not \(b.text) and \(c.text))") {
                max(a.truth($0), min(2 - b.truth($0), c.truth($0)))
            }
        }
    }

    private mutating func simpleTest() -> Test {
        func known(_ value: Value, _ text: String, _ holds: @escaping (QueryValue) -> Bool) -> Test {
            Test(text: "\(value.text) \(text)") { value.of([$0]) == .null ? 1 : holds(value.of([$0])) ? 2 : 0 }
        }
        func isLess(_ a: QueryValue, _ b: QueryValue) -> Bool {
            guard case (.money(let left), .money(let right)) = (a, b) else { return Self.precedes(a, b) }
            return Self.majorUnits(left) < Self.majorUnits(right)
        }
        func isEqual(_ a: QueryValue, _ b: QueryValue) -> Bool { !isLess(a, b) && !isLess(b, a) }
        switch draw(6) {
        case 0:
            let value = column()
            let isNull = draw(2) == 0
            return Test(text: "\(value.text) is \(isNull ? "" : "not ")null") {
                (value.of([$0]) == .null) == isNull ? 2 : 0
            }
        case 1:
            let value = column()
            let literals = (0...draw(3)).map { _ in literal(for: value) }
            return known(value, "in (\(literals.map(\.text).joined(separator: ",")))") { left in
                literals.contains { isEqual(left, $0.value) }
            }
        case 2:
            let value = column { $0 == .text }
            let part = pick(["A", "ür", "e", "1", "Ö"])
            return known(value, "contains '\(part)'") { left in
                if case .text(let text) = left { Self.folded(text).contains(Self.folded(part)) } else { false }
            }
        default:
            let value = scalar()
            let symbol = pick(["=", "!=", "<", "<=", ">", ">="])
            let right = literal(for: value)
            return known(value, "\(symbol) \(right.text)") { left in
                if isEqual(left, right.value) { return symbol != "!=" && symbol.contains("=") }
                return symbol == "!=" || symbol.contains(isLess(left, right.value) ? "<" : ">")
            }
        }
    }

    private mutating func literal(for value: Value) -> (text: String, value: QueryValue) {
        switch (value.of([pick(samples)]), value.type) {
        case (.text(let text), _): return ("'\(text.replacing("'", with: "''"))'", .text(text))
        case (.money(let money), _):
            guard draw(3) > 0 else { return ("minor(\(money.amount))", .integer(money.amount)) }
            return (String(format: "%.2f", Self.majorUnits(money)), .money(money))
        case (.time(let instant), _):
            let minute = Instant(milliseconds: instant.milliseconds / 60_000 * 60_000)
            return ("'\(Self.wallClock(minute).description.prefix(16).replacing("T", with: " "))'", .time(minute))
        case (.integer(let number), _): return (String(number), .integer(number))
        case (_, .money), (_, .integer): return ("0", .integer(0))
        case (_, .time): return (":to", .time(.latest))
        default: return ("'nobody'", .text("nobody"))
        }
    }

    private static func majorUnits(_ money: Money) -> Double {
        Double(money.amount) / (money.currency == QueryFixture.yen ? 1 : 100)
    }

    /// Removes case and accents. It knows only the letters that ``QueryFixture`` and the generator use.
    private static func folded(_ text: String) -> String {
        let plain: [Character: String] = ["ë": "e", "ö": "o", "ü": "u", "ß": "ss"]
        return text.lowercased().map { plain[$0] ?? String($0) }.joined()
    }

    private static func precedes(_ a: QueryValue, _ b: QueryValue) -> Bool {
        switch (a, b) {
        case (.null, _): false
        case (_, .null): true
        case (.text(let a), .text(let b)): a.unicodeScalars.lexicographicallyPrecedes(b.unicodeScalars)
        case (.time(let a), .time(let b)): a < b
        default: a.minorUnits < b.minorUnits
        }
    }

    private static func wallClock(_ instant: Instant) -> Instant {
        let date = Date(timeIntervalSince1970: Double(instant.milliseconds / 1_000))
        return instant.advanced(by: .seconds(TimeZone(identifier: "Europe/Berlin")?.secondsFromGMT(for: date) ?? 0))
    }
}

extension QueryFixture {
    /// Returns all rows of all tables.
    func tables() async throws -> [QueryTable: [RandomQuery.Row]] {
        var tables: [QueryTable: [RandomQuery.Row]] = [:]
        for table in QueryTable.allCases {
            let names = table.columns.map(\.name)
            tables[table] = try await rows(table.selectAll).map { Dictionary(uniqueKeysWithValues: zip(names, $0)) }
        }
        return tables
    }
}
