import Raft

/// Reads the rows for the change feed's responses. After a miss, or once the tick's read budget is spent, the pool
/// warms them, and the loop reads them in a separate action.
extension Transactions {
    func respondWithPage(
        of list: ChangeList,
        to request: ChangesRequest,
        _ own: ServedPartition,
        _ machine: StateMachine,
        reply: @escaping (PartitionResponse) -> Void
    ) {
        respond(to: request, own, machine, defers: isReadBudgetSpent && !list.writes.isEmpty, reply: reply) {
            [unowned self] () throws(StateMachineError) in
            let page = try machine.page(of: list, for: request)
            bytesReadInTick += page.entries.reduce(0) { $0 + $1.key.count + ($1.entry?.storedBytes ?? 0) }
            return .changes(page)
        } warming: { [reader = machine.reader] in
            let limit = request.from == nil ? request.limit.entries : .max
            let page = request.includesEveryWrite ? list.everyWrite(limit: limit) : list.page(limit: limit)
            let writes = page.writes.lazy.filter { write in request.from.map { $0 < write } ?? true }
            let end = PageEnd(maxBytes: min(request.limit.bytes, WireLimits.readBytes))
            return writes.prefix(request.limit.entries + TransactionLimits.operations).enumerated().map {
                index,
                write in
                let timestamp = request.includesEveryWrite ? write.timestamp : page.through
                return {
                    guard end.mayInclude(index) else { return }
                    end.count(try reader.entry(of: write.key, at: timestamp, valueBytes: 0), at: index)
                }
            }
        }
    }

    func respondWithBounds(
        to request: ChangesRequest,
        _ own: ServedPartition,
        _ machine: StateMachine,
        reply: @escaping (PartitionResponse) -> Void
    ) {
        respond(to: request, own, machine, reply: reply) { [unowned self] () throws(StateMachineError) in
            try bounds(for: request, own, machine)
        } warming: {
            guard let namespace = Timeline.namespace(of: request.range) else { return [] }
            let reader = machine.reader
            let facts = machine.facts
            return [{ _ = try reader.commits(of: namespace, for: request, facts) }]
        }
    }

    private func respond(
        to request: ChangesRequest,
        _ own: ServedPartition,
        _ machine: StateMachine,
        defers: Bool = false,
        reply: @escaping (PartitionResponse) -> Void,
        reading read: @escaping () throws(StateMachineError) -> PartitionResponse,
        warming reads: () -> [() throws -> Void]
    ) {
        if !defers, let response = try? loop.store.cacheOnly(read) { return reply(response) }
        let lane = ReadLane(ReadTenant(key: request.range.lower), .short)
        guard loop.readPool.hasCapacity(in: lane) else { return reply(.overloaded) }
        let epoch = machine.facts.epoch
        loop.readPool.warm(reads(), in: lane) {
            try $0()
        } completion: { [weak self] in
            guard let self else { return }
            guard !own.isOver, contents(of: own.partition)?.machine === machine, machine.facts.epoch == epoch else {
                return reply(.moved(to: nil, mayHappen: false))
            }
            do throws(StateMachineError) {
                reply(try read())
            } catch {
                loop.readFailed(error, of: own.partition)
                reply(PartitionResponse(error))
            }
        }
    }
}

/// Stops the concurrent reads of a page's values once those before them fill the page. Its lock guards all its state.
private final class PageEnd {
    private let lock = ReadWriteLock()
    private var remainingBytes: Int
    private var lastIndex = 0

    init(maxBytes: Int) { remainingBytes = maxBytes }

    func mayInclude(_ index: Int) -> Bool { lock.withShared { remainingBytes > 0 || index < lastIndex } }

    func count(_ entry: StoredEntry?, at index: Int) {
        lock.withExclusive {
            if remainingBytes > 0 { lastIndex = max(lastIndex, index) }
            remainingBytes -= entry?.storedBytes ?? 0
        }
    }
}
