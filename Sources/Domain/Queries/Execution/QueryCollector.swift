import DomainCore

/// Groups and sorts source rows in memory. Its size is bounded by ``QueryLimits/capacity(for:)``.
///
/// Groups are in the order of their first rows, and rows that tie in a sort keep their order. The result therefore
/// depends only on the snapshot, which lets a resumed run skip the rows that were already returned.
struct QueryCollector: Sendable {
    /// A value that an aggregate with `distinct` has received.
    private struct Input: Hashable {
        let accumulator: Int
        let value: QueryValue
    }

    private let plan: QueryPlan
    private let evaluator: QueryEvaluator
    private let capacity: Int
    /// The source rows to sort or, if the query groups, the first row of each group.
    private var sources: [[QueryValue]] = []
    /// One accumulator for each group and each of the plan's aggregates, ordered by group.
    private var accumulators: [Accumulator] = []
    private var indexByKey: [[QueryValue]: Int] = [:]
    private var distinctInputs: Set<Input> = []

    init(_ plan: QueryPlan, _ evaluator: QueryEvaluator, capacity: Int) {
        self.plan = plan
        self.evaluator = evaluator
        self.capacity = capacity
        // Aggregates without `group by` give one row even for an empty table.
        guard plan.isGrouped, plan.groups.isEmpty else { return }
        sources = [[]]
        accumulators = plan.aggregates.map(Accumulator.init)
    }

    mutating func add(_ row: [QueryValue]) throws(QueryLimitError) {
        guard plan.isGrouped else { return try append(row) }
        let first = try group(of: row) * plan.aggregates.count
        for (index, aggregate) in zip(first..., plan.aggregates) {
            let value = try evaluator.value(of: aggregate.argument, in: QueryRow(source: row))
            if value.isNull { continue }
            if aggregate.isDistinct {
                guard distinctInputs.insert(Input(accumulator: index, value: value)).inserted else { continue }
                guard distinctInputs.count <= capacity else { throw .tooManyGroups }
            }
            accumulators[index].add(value)
        }
    }

    private mutating func group(of row: [QueryValue]) throws(QueryLimitError) -> Int {
        if plan.groups.isEmpty { return 0 }
        let key = try evaluator.values(of: plan.groups, in: QueryRow(source: row))
        if let index = indexByKey[key] { return index }
        try append(row)
        accumulators += plan.aggregates.map(Accumulator.init)
        indexByKey[key] = sources.count - 1
        return sources.count - 1
    }

    private mutating func append(_ row: [QueryValue]) throws(QueryLimitError) {
        guard sources.count < capacity else { throw .tooManyGroups }
        sources.append(row)
    }

    /// Returns the rows in order, within the query's offset and limit.
    func finish(_ textOrder: TextOrder) throws(QueryLimitError) -> [QueryRow] {
        let rows = try keptRows()
        let columns = try plan.order.map { key throws(QueryLimitError) in
            try rows.map { row throws(QueryLimitError) in
                textOrder.sortKey(for: try evaluator.value(of: key.expression, in: row))
            }
        }
        let order = rows.indices.sorted { a, b in
            for (key, values) in zip(plan.order, columns) {
                if values[a].isNull != values[b].isNull { return values[a].isNull == key.hasNullsFirst }
                let order = values[a].compare(to: values[b])
                if order != 0 { return (order < 0) != key.isDescending }
            }
            return a < b
        }
        return order.dropFirst(plan.offset).prefix(plan.limit ?? .max).map { rows[$0] }
    }

    /// Returns the rows that `having` and `distinct` leave.
    private func keptRows() throws(QueryLimitError) -> [QueryRow] {
        let having = plan.having.map(evaluator.bound)
        let width = plan.aggregates.count
        var rows: [QueryRow] = []
        var seen: Set<[QueryValue]> = []
        for (index, source) in sources.enumerated() {
            var row = QueryRow(source: source)
            for accumulator in accumulators[(index * width)...].prefix(width) {
                row.aggregates.append(try accumulator.result())
            }
            guard try evaluator.passes(having, row) else { continue }
            if plan.dropsDuplicates, !seen.insert(try evaluator.values(of: plan.items, in: row)).inserted { continue }
            rows.append(row)
        }
        return rows
    }
}

/// The state of one aggregate in one group.
private struct Accumulator: Sendable {
    private let function: QueryAggregate
    private var count: Int64 = 0
    private var sum: Int128 = 0
    /// The minimum or maximum so far. For a sum it is any summand, which supplies the currency.
    private var value = QueryValue.null

    init(_ aggregate: QueryPlan.Aggregate) { function = aggregate.function }

    /// - Parameter input: Not null.
    mutating func add(_ input: QueryValue) {
        count += 1
        switch function {
        case .count: break
        case .sum, .avg:
            sum = sum + Int128(input.number)
            value = input
        case .min: if input.compare(to: value) < 0 { value = input }
        case .max: if value.isNull || input.compare(to: value) > 0 { value = input }
        }
    }

    func result() throws(QueryLimitError) -> QueryValue {
        let number: Int64
        switch function {
        case .count: return .integer(count)
        case .sum where count > 0:
            guard let total = Int64(exactly: sum) else { throw .sumTooLarge }
            number = total
        case .avg where count > 0:
            // Division truncates, which would round a negative average up.
            let (quotient, remainder) = sum.quotientAndRemainder(dividingBy: Int128(count))
            number = Int64(remainder < 0 ? quotient - 1 : quotient)
        default: return value
        }
        if case .money(let money) = value { return .money(Money(number, money.currency)) }
        return .integer(number)
    }
}
