/// Locks on ranges let a transaction finish although others keep writing to a range that it scans.
///
/// They only delay those writers. The attempt takes its snapshot after the locks, and its commit validates its scans as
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
            let (unlocked, before, timeout) = (rest, attempt, remaining(until: deadline))
            guard timeout > .zero else { throw .conflict(key: rest.lower) }
            let part: LockedPart = try await node.transacting(orElse: .stopping) { loop, reply in
                loop.transactions.lockFirstPart(of: unlocked, before, ticks: loop.ticks(of: timeout), reply: reply)
            }
            attempt = part.attempt
            rest = KeyRange(part.end, range.upper)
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
        lock(TransactionDraft(start: .max, ranges: [part]), attempt, patienceTicks: ticks) { result in
            reply(result.map { LockedPart(attempt: $0, end: part.upper) })
        }
    }
}
