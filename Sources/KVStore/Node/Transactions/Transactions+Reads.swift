import Raft

/// Reads across partitions at a single timestamp.
extension Transactions {
    /// Reads keys; see ``TransactionBackend/read(_:at:patience:)``. A nil timestamp reads the latest version of a
    /// single key.
    func read(
        _ keys: [[UInt8]],
        at timestamp: Timestamp?,
        attempt: TransactionID? = nil,
        valueBytes: Int? = nil,
        until lastTick: Int,
        reply: @escaping (Result<[StoredEntry?], TransactionError>) -> Void
    ) {
        guard !loop.isEnding else { return reply(.failure(.stopping)) }
        do throws(FieldError) { try Self.check(keys) } catch { return reply(.failure(.invalid(error))) }
        var indexes: [PartitionID: [Int]] = [:]
        for (index, key) in keys.enumerated() {
            guard let partition = loop.routing.descriptor(of: key)?.id else {
                guard loop.ticks < lastTick else { return reply(.failure(.noLeader)) }
                return nextTick { [unowned self] in
                    read(keys, at: timestamp, attempt: attempt, valueBytes: valueBytes, until: lastTick, reply: reply)
                }
            }
            indexes[partition, default: []].append(index)
        }
        let collector = ReadCollector(count: keys.count, valueBytes: valueBytes, reply: reply)
        for partition in indexes.keys.sorted() {
            guard let wanted = indexes[partition] else { continue }
            read(keys, at: timestamp, attempt, wanted[...], of: partition, lastTick, collector)
        }
    }

    /// Reads one partition's keys, with follow-up requests if they do not fit in one response.
    private func read(
        _ keys: [[UInt8]],
        at timestamp: Timestamp?,
        _ attempt: TransactionID?,
        _ wanted: ArraySlice<Int>,
        of partition: PartitionID,
        _ lastTick: Int,
        _ collector: ReadCollector
    ) {
        guard let first = wanted.first else { return }
        let valueBytes = collector.valueBytes
        let request = PartitionRequest.read(
            keys: wanted.map { keys[$0] },
            at: timestamp,
            attempt: attempt,
            valueBytes: valueBytes
        )
        send(request, to: partition, until: lastTick) { [unowned self] response, _ in
            if response.isWrongPartition, loop.ticks < lastTick {
                return read(
                    wanted.map { keys[$0] },
                    at: timestamp,
                    attempt: attempt,
                    valueBytes: valueBytes,
                    until: lastTick
                ) { result in
                    switch result {
                    case .success(let entries): collector.add(entries, at: wanted)
                    case .failure(let error): collector.fail(error)
                    }
                }
            }
            guard case .entries(let entries) = response, 1...wanted.count ~= entries.count else {
                return collector.fail(TransactionError(response, keys[first]))
            }
            collector.add(entries, at: wanted.prefix(entries.count))
            let rest = wanted.dropFirst(entries.count)
            read(keys, at: timestamp, attempt, rest, of: partition, lastTick, collector)
        }
    }

    /// Scans a range; see ``TransactionBackend/scan(_:at:limit:patience:)``.
    func scan(
        _ range: KeyRange,
        at timestamp: Timestamp,
        limit: ScanLimit,
        until lastTick: Int,
        reply: @escaping (Result<EntryPage, TransactionError>) -> Void
    ) {
        guard !loop.isEnding else { return reply(.failure(.stopping)) }
        do throws(FieldError) {
            try limit.check()
            try Self.check([range.lower, range.upper])
        } catch {
            return reply(.failure(.invalid(error)))
        }
        let empty = EntryPage(entries: [], next: nil)
        if range.isEmpty { return reply(.success(empty)) }
        guard let parts = loop.routing.descriptors(of: range) else {
            guard loop.ticks < lastTick else { return reply(.failure(.noLeader)) }
            return nextTick { [unowned self] in
                scan(range, at: timestamp, limit: limit, until: lastTick, reply: reply)
            }
        }
        let owned = parts.map { (partition: $0.descriptor.id, range: $0.part) }[...]
        scan(owned, at: timestamp, limit, empty, lastTick, reply)
    }

    /// Scans the partitions in order until the page is full.
    private func scan(
        _ parts: ArraySlice<(partition: PartitionID, range: KeyRange)>,
        at timestamp: Timestamp,
        _ limit: ScanLimit,
        _ found: EntryPage,
        _ lastTick: Int,
        _ reply: @escaping (Result<EntryPage, TransactionError>) -> Void
    ) {
        guard let part = limit.isReversed ? parts.last : parts.first else {
            return reply(.success(found))
        }
        let rest = limit.remaining(after: found)
        guard rest.entries > 0, rest.bytes > 0 else {
            let next = limit.isReversed ? part.range.upper : part.range.lower
            return reply(.success(EntryPage(entries: found.entries, next: next)))
        }
        send(.scan(part.range, at: timestamp, limit: rest), to: part.partition, until: lastTick) {
            [unowned self] response, _ in
            if response.isWrongPartition, loop.ticks < lastTick, let start = parts.first?.range.lower,
                let end = parts.last?.range.upper, let again = loop.routing.descriptors(of: KeyRange(start, end))
            {
                return scan(
                    again.map { ($0.descriptor.id, $0.part) }[...],
                    at: timestamp,
                    limit,
                    found,
                    lastTick,
                    reply
                )
            }
            guard case .page(let page) = response else {
                return reply(.failure(TransactionError(response, part.range.lower)))
            }
            let joined = found.followed(by: page)
            if joined.next != nil { return reply(.success(joined)) }
            scan(limit.isReversed ? parts.dropLast() : parts.dropFirst(), at: timestamp, limit, joined, lastTick, reply)
        }
    }

    /// Runs `body` one tick later under the current trace, for example to wait for routing information.
    func nextTick(_ body: @escaping () -> Void) {
        let trace = loop.trace
        loop.later(after: loop.options.tick) { $0.withTrace(trace, body) }
    }

    private static func check(_ keys: [[UInt8]]) throws(FieldError) {
        guard !keys.isEmpty, keys.count <= TransactionLimits.operations else {
            throw FieldError("keys", "must be from 1 to \(TransactionLimits.operations)")
        }
        for key in keys where !(1...TransactionLimits.keyBytes + 1 ~= key.count) {
            throw FieldError("key", "must be from 1 to \(TransactionLimits.keyBytes) bytes")
        }
    }
}

/// Assembles the result of a read from the responses of several partitions.
private final class ReadCollector {
    let valueBytes: Int?
    private var entries: [StoredEntry?]
    private var missing: Int
    private var reply: ((Result<[StoredEntry?], TransactionError>) -> Void)?

    init(count: Int, valueBytes: Int?, reply: @escaping (Result<[StoredEntry?], TransactionError>) -> Void) {
        entries = Array(repeating: nil, count: count)
        missing = count
        self.valueBytes = valueBytes
        self.reply = reply
    }

    func add(_ found: [StoredEntry?], at indexes: ArraySlice<Int>) {
        for (index, entry) in zip(indexes, found) { entries[index] = entry?.truncated(to: valueBytes) }
        missing -= indexes.count
        if missing == 0 { finish(.success(entries)) }
    }

    func fail(_ error: TransactionError) { finish(.failure(error)) }

    private func finish(_ result: Result<[StoredEntry?], TransactionError>) {
        reply?(result)
        reply = nil
    }
}

extension EntryPage.Entry {
    /// The approximate size in bytes.
    var sizeBytes: Int { key.count + entry.sizeBytes }
}

extension StoredEntry {
    /// The approximate size in bytes, excluding the key.
    var sizeBytes: Int {
        switch content {
        case .bytes(let bytes): bytes.count
        case .counter: 8
        }
    }
}
