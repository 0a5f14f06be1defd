import KVStore

/// Transactions that append to and read several lists. Some lists are a single value that is read and rewritten. Others
/// are a range with one row per element, which is scanned and then extended after its last row. That is only correct if
/// the store prevents phantoms.
final class ListWorkload: TransactionWorkload {
    let name = "lists"
    private var history = ListAppendHistory()
    private let lists: [List]
    private let markedPercent: Int
    private let readPercent: Int
    private var lastElement: Int64 = 0

    private struct List {
        let name: String
        let key: [UInt8]
        let hasRows: Bool

        var range: KeyRange { TransactionKeys.range(under: key) }

        /// Returns the key of the row at `index`.
        func row(_ index: Int) -> [UInt8] {
            key + [UInt8(index >> 16 & 0xFF), UInt8(index >> 8 & 0xFF), UInt8(index & 0xFF)]
        }
    }

    init(_ chance: inout Chance) {
        let rowsPercent = chance.pick([0, 50, 100])
        lists = (0..<chance.from(2...6)).map { number in
            let name = "list\(number)"
            return List(name: name, key: TransactionKeys.key(name, ""), hasRows: chance.percent(rowsPercent))
        }
        markedPercent = chance.pick([0, 50, 100])
        readPercent = chance.pick([20, 40, 60])
    }

    func opening() -> [TransactionJob] { [] }

    func next(_ chance: inout Chance) -> TransactionJob {
        let timeout = Duration.milliseconds(chance.from(300...4000))
        if chance.percent(readPercent) {
            let values = lists.filter { !$0.hasRows }
            if chance.percent(40), !values.isEmpty { return read([chance.pick(values)], .latest, timeout) }
            let chosen = some(chance.from(1...lists.count), &chance)
            return read(chosen, chance.percent(30) ? .validatedRead : .snapshot, timeout)
        }
        let chosen = some(chance.from(1...3), &chance)
        return append(
            chosen,
            isRead: chosen.map { _ in chance.percent(70) },
            timeout,
            isMarked: chance.percent(markedPercent)
        )
    }

    func closing(_ chance: inout Chance) -> [TransactionJob] {
        [read(lists, .snapshot, .seconds(60)), read(lists, .snapshot, .seconds(60))]
    }

    func findings() -> [String] { ListAppendSerializability(of: history).anomalies.map(\.description) }

    private func some(_ count: Int, _ chance: inout Chance) -> [List] {
        var left = lists
        return (0..<min(count, lists.count)).map { _ in left.remove(at: chance.below(left.count)) }
    }

    // MARK: Jobs

    private func plan(_ chosen: [List], _ mode: TransactionPlan.Mode, _ timeout: Duration) -> TransactionPlan {
        TransactionPlan(
            mode: mode,
            reads: chosen.filter { !$0.hasRows }.map(\.key),
            ranges: chosen.filter(\.hasRows).map(\.range),
            timeout: timeout
        )
    }

    private func read(_ chosen: [List], _ mode: TransactionPlan.Mode, _ timeout: Duration) -> TransactionJob {
        var plan = plan(chosen, mode, timeout)
        plan.change = { _ in TransactionDraft() }
        return job(plan, invoked: chosen.map { .read(key: $0.name, nil) }) { view in
            Self.contents(of: chosen, view).enumerated().map { .read(key: chosen[$0.offset].name, $0.element) }
        }
    }

    /// Appends an element to each list. This reads every list; `isRead` selects the reads that are recorded.
    private func append(_ chosen: [List], isRead: [Bool], _ timeout: Duration, isMarked: Bool) -> TransactionJob {
        let elements = chosen.map { _ in
            lastElement += 1
            return lastElement
        }
        var plan = plan(chosen, .change, timeout)
        plan.isMarked = isMarked
        plan.change = { view in
            let contents = Self.contents(of: chosen, view)
            var draft = TransactionDraft()
            for (index, list) in chosen.enumerated() {
                let element = Array("\(elements[index])".utf8)
                if list.hasRows {
                    draft.changes.append(.init(key: list.row(contents[index].count), .put(element)))
                } else {
                    let all = contents[index].map { "\($0)," }.joined()
                    draft.changes.append(.init(key: list.key, .put(Array(all.utf8) + element)))
                }
            }
            return draft
        }
        func operations(_ contents: [[Int64]]?) -> [ListAppendHistory.Operation] {
            chosen.indices.flatMap { index -> [ListAppendHistory.Operation] in
                let append = ListAppendHistory.Operation.append(key: chosen[index].name, element: elements[index])
                return isRead[index] ? [.read(key: chosen[index].name, contents?[index]), append] : [append]
            }
        }
        return job(plan, invoked: operations(nil)) { operations(Self.contents(of: chosen, $0)) }
    }

    /// Returns the contents of the lists as a transaction read them.
    private static func contents(of chosen: [List], _ view: TransactionView) -> [[Int64]] {
        var values = view.entries[...]
        var pages = view.pages[...]
        return chosen.map { list in
            if list.hasRows { return pages.popFirst()?.compactMap(\.entry.number) ?? [] }
            guard case .bytes(let bytes)?? = values.popFirst().map({ $0?.content }) else { return [] }
            return String(decoding: bytes, as: UTF8.self).split(separator: ",").compactMap { Int64($0) }
        }
    }

    private func job(
        _ plan: TransactionPlan,
        invoked operations: [ListAppendHistory.Operation],
        _ done: @escaping (TransactionView) -> [ListAppendHistory.Operation]
    ) -> TransactionJob {
        var index: Int?
        return TransactionJob(plan: plan) { [self] client, nowNs in
            index = history.invoke(client: client, operations, at: nowNs)
        } completed: { [self] verdict, nowNs in
            // An unknown outcome stays unknown in the history even if it is resolved later, because its client has
            // moved on.
            guard let pending = index else { return }
            index = nil
            switch verdict {
            case .committed(_, let view): history.complete(pending, done(view), .committed, at: nowNs)
            case .refused, .failed: history.complete(pending, operations, .failed, at: nowNs)
            case .unknown: break
            }
        }
    }
}
