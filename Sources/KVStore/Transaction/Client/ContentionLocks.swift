/// Locks let a transaction finish although others keep writing to keys that it reads or to a range that it scans.
///
/// They only delay those writers. The attempt takes its snapshot after the locks, and its commit validates its reads as
/// usual, so a lock that has expired cannot affect the result.
extension TransactionBackend {
    /// Locks a range against writes until the attempt ends. Only a store loop supports it; other backends do nothing.
    func lock(
        _ range: KeyRange,
        _ attempt: inout TransactionAttempt,
        until deadline: MonotonicTime
    ) async throws(TransactionError) {
        guard let node = self as? any LoopTransactionBackend else { return }
        var rest = range
        while !rest.isEmpty {
            let unlocked = rest
            let before = attempt
            let timeout = remaining(until: deadline)
            guard timeout > .zero else { throw .conflict(key: rest.lower) }
            let part: LockedPart = try await node.transacting(orElse: .stopping) { loop, reply in
                loop.transactions.lockFirstPart(of: unlocked, before, ticks: loop.ticks(of: timeout), reply: reply)
            }
            attempt = part.attempt
            rest = KeyRange(part.end, range.upper)
        }
    }

    /// Locks keys against writes until the attempt ends. A store loop takes one round for each partition.
    func lock(
        _ keys: [[UInt8]],
        _ attempt: inout TransactionAttempt,
        until deadline: MonotonicTime
    ) async throws(TransactionError) {
        var rest = keys.sorted { KeyOrder.compare($0, $1) < 0 }
        while let first = rest.first {
            let unlocked = rest
            let before = attempt
            let timeout = remaining(until: deadline)
            guard timeout > .zero else { throw .conflict(key: first) }
            guard let node = self as? any LoopTransactionBackend else {
                _ = try await readLocking(rest.removeFirst(), &attempt, patience: timeout)
                continue
            }
            let part: LockedPart = try await node.transacting(orElse: .stopping) { loop, reply in
                loop.transactions.lockFirstPart(of: unlocked, before, ticks: loop.ticks(of: timeout), reply: reply)
            }
            attempt = part.attempt
            rest.removeAll { KeyOrder.compare($0, part.end) < 0 }
        }
    }
}

private struct LockedPart: Sendable {
    let attempt: TransactionAttempt
    let end: [UInt8]
}

extension Transactions {
    /// Locks the part of a range that is in its first partition.
    fileprivate func lockFirstPart(
        of range: KeyRange,
        _ attempt: TransactionAttempt,
        ticks: Int,
        reply: @escaping (Result<LockedPart, TransactionError>) -> Void
    ) {
        guard let part = loop.routing.descriptors(of: range)?.first?.part else { return reply(.failure(.noLeader)) }
        lock(TransactionDraft(start: .max, ranges: [part]), attempt, timeoutTicks: ticks) { result in
            reply(result.map { LockedPart(attempt: $0, end: part.upper) })
        }
    }

    /// Locks those of the sorted keys that share the first one's partition.
    fileprivate func lockFirstPart(
        of keys: [[UInt8]],
        _ attempt: TransactionAttempt,
        ticks: Int,
        reply: @escaping (Result<LockedPart, TransactionError>) -> Void
    ) {
        guard let range = loop.routing.descriptor(of: keys[0])?.range else { return reply(.failure(.noLeader)) }
        let draft = TransactionDraft(start: .max, reads: keys.filter { range.contains($0) })
        lock(draft, attempt, timeoutTicks: ticks) { result in
            reply(result.map { LockedPart(attempt: $0, end: range.upper) })
        }
    }
}
