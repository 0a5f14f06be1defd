public import Raft

/// Implements ``KeyValueService`` on top of transactions. All methods must be called on the loop. `reply` is called
/// once, unless the loop fails first.
///
/// Operators' keys have their own prefix byte, which separates them from the services' data.
extension StoreLoop {
    /// The partition that holds the cluster's metadata.
    public static var metaPartition: PartitionID { PartitionID(1) }

    /// Reads a key.
    public func value(
        of key: [UInt8],
        _ consistency: ReadConsistency,
        reply: @escaping (Result<VersionedValue?, KeyValueError>) -> Void
    ) {
        do throws(KeyValueError) { try Self.check(key: key) } catch { return reply(.failure(error)) }
        let stored = OperatorKeys.stored(key)
        guard consistency == .stale else { return value(ofStored: stored, reply: reply) }
        readLocally(KeyRange(stored, stored + [0]), reply: reply) { [self] in
            staleValue(of: stored)
        } warming: { reader, _ in
            _ = try reader.latest(of: stored)
        } otherwise: { [self] in
            value(ofStored: stored, reply: reply)
        }
    }

    private func value(ofStored key: [UInt8], reply: @escaping (Result<VersionedValue?, KeyValueError>) -> Void) {
        latest(of: key, revisionFloor: nil, timeout: readTimeout) { reply($0.asVersionedValue) }
    }

    /// Changes a key of any key space, unconditionally.
    package func write(
        _ change: TransactionDraft.Change,
        timeout: Duration,
        reply: @escaping (Result<KeyVersion, KeyValueError>) -> Void
    ) {
        write(TransactionDraft(changes: [change]), nil, until: ticks + ticks(of: timeout), reply: reply)
    }

    /// Reads a page of entries; see ``KeyValueService/page(prefix:from:at:limit:_:)``.
    public func page(
        prefix: [UInt8],
        from: [UInt8]?,
        at timestamp: Timestamp?,
        limit: Int,
        _ consistency: ReadConsistency,
        reply: @escaping (Result<KeyValuePage, KeyValueError>) -> Void
    ) {
        guard 1...KeyValueLimits.pageEntries ~= limit else {
            let rule = "must be from 1 to \(KeyValueLimits.pageEntries)"
            return reply(.failure(.invalid(field: "limit", rule: rule)))
        }
        for (field, key) in [("prefix", prefix), ("from", from ?? [])] where key.count > KeyValueLimits.keyBytes {
            let rule = "must be at most \(KeyValueLimits.keyBytes) bytes"
            return reply(.failure(.invalid(field: field, rule: rule)))
        }
        let range = OperatorKeys.range(prefix: prefix, from: from)
        let limit = ScanLimit(entries: limit)
        guard consistency == .stale else { return page(of: range, at: timestamp, limit: limit, reply: reply) }
        readLocally(range, reply: reply) { [self] in
            stalePage(range, limit)
        } warming: { reader, part in
            _ = try reader.entries(in: part, at: .max, limit: limit)
        } otherwise: { [self] in
            page(of: range, at: timestamp, limit: limit, reply: reply)
        }
    }

    private func page(
        of range: KeyRange,
        at timestamp: Timestamp?,
        limit: ScanLimit,
        reply: @escaping (Result<KeyValuePage, KeyValueError>) -> Void
    ) {
        func read(at timestamp: Timestamp) {
            scan(range, at: timestamp, limit: limit, patience: readTimeout) { result in
                reply(result.map { KeyValuePage($0, at: timestamp) }.mapError { KeyValueError($0) })
            }
        }
        if let timestamp { return read(at: timestamp) }
        self.timestamp(patience: readTimeout) { result in
            switch result {
            case .success(let timestamp): read(at: timestamp)
            case .failure(let error): reply(.failure(KeyValueError(error)))
            }
        }
    }

    /// Sets a key, or deletes it if `value` is nil, in which case the returned version is meaningless. See
    /// ``KeyValueService``.
    public func write(
        _ value: [UInt8]?,
        at key: [UInt8],
        if condition: WriteCondition,
        patience: Duration,
        reply: @escaping (Result<KeyVersion, KeyValueError>) -> Void
    ) {
        do throws(KeyValueError) {
            try Self.check(key: key)
            if let value, value.count > KeyValueLimits.valueBytes {
                throw .invalid(field: "value", rule: "must be at most \(KeyValueLimits.valueBytes) bytes")
            }
        } catch {
            return reply(.failure(error))
        }
        let stored = OperatorKeys.stored(key)
        var draft = TransactionDraft(changes: [.init(key: stored, value.map { .put($0) } ?? .delete)])
        switch condition {
        case .none: break
        case .isAbsent: draft.checks = [.init(key: stored, .isAbsent)]
        case .hasVersion(let version):
            guard let timestamp = version.timestamp else { return reportConditionFailure(of: stored, reply) }
            draft.checks = [.init(key: stored, .hasVersion(timestamp))]
        }
        write(draft, nil, until: ticks + ticks(of: patience), reply: reply)
    }

    /// Retries conflicts until `lastTick`, because the key's partition may change in the meantime.
    private func write(
        _ draft: TransactionDraft,
        _ age: TransactionAge?,
        until lastTick: Int,
        reply: @escaping (Result<KeyVersion, KeyValueError>) -> Void
    ) {
        let attempt = transactionAttempt(age: age)
        transactions.commit(draft, attempt, timeoutTicks: lastTick - ticks) { [unowned self] result in
            switch result {
            case .success(let timestamp): reply(.success(KeyVersion(timestamp)))
            case .failure(.conflict) where ticks < lastTick:
                let trace = self.trace
                later(after: options.tick) { loop in
                    loop.withTrace(trace) { loop.write(draft, attempt.age, until: lastTick, reply: reply) }
                }
            case .failure(.refused(.checkFailed, _)): reportConditionFailure(of: draft.changes[0].key, reply)
            case .failure(let error): reply(.failure(KeyValueError(error)))
            }
        }
    }

    /// Fails with `conditionFailed` and the key's current version, which may have changed again since the check.
    private func reportConditionFailure(
        of stored: [UInt8],
        _ reply: @escaping (Result<KeyVersion, KeyValueError>) -> Void
    ) {
        latest(of: stored, patience: readTimeout) { found in
            let entry = try? found.get()
            reply(.failure(.conditionFailed((entry ?? nil).map { KeyVersion($0.version) })))
        }
    }

    // MARK: Stale reads

    /// Reads the local replicas, after warming them if a cache-only read fails or the tick's read budget is spent.
    /// `read` returns nil if one is missing.
    private func readLocally<Value>(
        _ range: KeyRange,
        reply: @escaping (Result<Value, KeyValueError>) -> Void,
        _ read: @escaping () -> Result<Value, KeyValueError>?,
        warming warm: @escaping (PartitionReader, KeyRange) throws -> Void,
        otherwise readAtLeader: @escaping () -> Void
    ) {
        if !transactions.isReadBudgetSpent {
            guard let cached = store.cacheOnly(read) else { return readAtLeader() }
            guard case .failure(.unreadable) = cached else { return reply(cached) }
        }
        let lane = ReadLane(.site, .short)
        guard readPool.hasCapacity(in: lane) else { return reply(.failure(.overloaded)) }
        let parts = (routing.descriptors(of: range) ?? []).compactMap { descriptor, part in
            store.reader(of: descriptor.id).map { ($0, part) }
        }
        readPool.warm(parts, in: lane, read: warm) {
            if let local = read() { reply(local) } else { readAtLeader() }
        }
    }

    /// Returns nil if this node has no replica with the key.
    private func staleValue(of stored: [UInt8]) -> Result<VersionedValue?, KeyValueError>? {
        guard let partition = routing.descriptor(of: stored)?.id else { return .failure(.noLeader) }
        guard let reader = store.reader(of: partition), store.machine(of: partition)?.facts.owns(stored) == true
        else { return nil }
        do throws(StateMachineError) {
            let entry = try reader.latest(of: stored)
            transactions.bytesReadInTick += entry?.storedBytes ?? 0
            return .success(entry.map { VersionedValue($0) })
        } catch {
            readFailed(error, of: partition)
            return .failure(.unreadable("\(error)"))
        }
    }

    /// Returns nil if this node lacks a replica that the page needs.
    private func stalePage(_ range: KeyRange, _ limit: ScanLimit) -> Result<KeyValuePage, KeyValueError>? {
        guard let parts = routing.descriptors(of: range) else { return .failure(.noLeader) }
        var entries: [EntryPage.Entry] = []
        var bytes = 0
        defer { transactions.bytesReadInTick += bytes }
        var currentPartition = Self.metaPartition
        do throws(StateMachineError) {
            for (descriptor, part) in parts {
                currentPartition = descriptor.id
                guard let reader = store.reader(of: currentPartition),
                    store.machine(of: currentPartition)?.facts.owns(part) == true
                else { return nil }
                let left = ScanLimit(entries: limit.entries - entries.count, bytes: limit.bytes - bytes)
                let page = try reader.entries(in: part, at: .max, limit: left)
                entries += page.entries
                bytes += page.entries.reduce(0) { $0 + $1.sizeBytes }
                guard page.next == nil, entries.count < limit.entries, bytes < limit.bytes else {
                    let next = page.next ?? (part.upper == range.upper ? nil : part.upper)
                    return .success(KeyValuePage(EntryPage(entries: entries, next: next), at: nil))
                }
            }
            return .success(KeyValuePage(EntryPage(entries: entries, next: nil), at: nil))
        } catch {
            readFailed(error, of: currentPartition)
            return .failure(.unreadable("\(error)"))
        }
    }

    /// The timeout of a read whose caller names none.
    package var readTimeout: Duration {
        .nanoseconds(options.tick.nanoseconds * Int64(options.readPatienceTicks))
    }

    private static func check(key: [UInt8]) throws(KeyValueError) {
        guard 1...KeyValueLimits.keyBytes ~= key.count else {
            throw .invalid(field: "key", rule: "must be from 1 to \(KeyValueLimits.keyBytes) bytes")
        }
    }
}
