import KVStore
import Synchronization  // impure: locks only

/// Follows a namespace once for all of a node's watchers, and fans the writes out on their own tasks.
///
///     cursor below the buffer ──▶ read the store's history directly, until it has caught up
///     writes in the buffer    ──▶ return them
///     no caller polls         ──▶ poll the store for all callers, and wake those whose keys were written
///     otherwise               ──▶ park
///
/// The hub has no task. One of its callers polls, and wakes a parked one to take over when it leaves.
final class WatchHub: Sendable {
    /// Why a parked caller continues.
    enum Signal {
        /// None of its keys were written up to this timestamp.
        case resume(after: Timestamp)
        case fail(TransactionError)
    }

    private struct State {
        var buffer: WatchBuffer?
        var waiters = WaiterIndex()
        /// The caller that polls, or that was woken to.
        var poller: UInt64?
        var lastNumber: UInt64 = 0
        var lastTimeoutCheck = MonotonicTime.zero
        var lastUse = MonotonicTime.zero
        /// Whether a report of progress may be waiting for a parked caller.
        var hasAwaited = false
    }

    private enum Step {
        case deliver(Changes)
        case catchUp
        case poll(after: Timestamp)
        case park(after: Timestamp)
    }

    /// Parked callers time out between polls, so they may be late by this much.
    private static let pollWait = Duration.milliseconds(500)
    private static let timeoutCheckInterval = Duration.milliseconds(100)
    /// A cursor further from the buffer is not worth reading the whole namespace for.
    private static let maxLag = Duration.seconds(15)

    private let database: Database
    private let followed: KeyRange
    private let shares: NamespaceShares
    private let state = Mutex(State())

    init(_ database: Database, following range: KeyRange, _ shares: NamespaceShares) {
        self.database = database
        self.shares = shares
        followed = range
    }

    /// Returns the first writes to a range after a cursor, or none and a later cursor when the wait ends.
    ///
    /// - Parameter member: Learns how far the range has no writes while the call waits.
    func changes(
        in range: KeyRange,
        after cursor: Timestamp,
        wait: Duration,
        for member: WatchGroup.Member? = nil
    ) async throws(TransactionError) -> Changes {
        // The buffer lags, but a caller that does not wait expects everything that has been committed.
        guard wait > .zero else { return try await read(range, after: cursor, until: database.now + .seconds(1)) }
        let deadline = database.now + wait
        let number = state.withLock { state in
            state.lastNumber += 1
            state.lastUse = database.now
            return state.lastNumber
        }
        defer { leave(number) }
        var cursor = cursor
        while true {
            let next = step(number, range, &cursor, isOver: database.now >= deadline || Task.isCancelled)
            member?.advance(to: cursor)
            switch next {
            case .deliver(let changes): return changes
            case .catchUp:
                leave(number)
                let changes = try await read(range, after: cursor, until: .zero)
                if !changes.entries.isEmpty { return changes }
                cursor = changes.next
            case .poll(let through): try await poll(after: through, for: cursor, until: deadline)
            case .park(let through):
                switch await park(number, range, through, member, until: deadline) {
                case .resume(let timestamp): cursor = max(cursor, timestamp)
                case .fail(let error): throw error
                }
            }
        }
    }

    /// Has the parked callers for which a report of progress waits advance their cursors.
    func wakeAwaited() {
        let (woken, through) = state.withLock { state in
            (state.waiters.takeAll { $0.member?.isAwaited == true }, state.buffer?.through ?? .zero)
        }
        for waiter in woken { waiter.continuation.resume(returning: .resume(after: through)) }
    }

    /// Frees the buffer if it has not been used for a while.
    func trim() {
        state.withLock { state in
            if state.poller == nil, database.now - state.lastUse > Self.maxLag { state.buffer = nil }
        }
    }

    /// - Parameter cursor: Advanced past the buffered writes to other keys.
    private func step(_ number: UInt64, _ range: KeyRange, _ cursor: inout Timestamp, isOver: Bool) -> Step {
        state.withLock { state in
            let mayPoll = state.poller == nil || state.poller == number
            if mayPoll, state.waiters.isEmpty, state.buffer?.through ?? .zero < cursor.retreated(by: Self.maxLag) {
                state.buffer = nil
            }
            if state.buffer == nil, mayPoll, cursor >= database.estimatedNow.retreated(by: Self.maxLag) {
                state.buffer = WatchBuffer(after: cursor)
            }
            guard let buffer = state.buffer, cursor >= buffer.floor else {
                return isOver ? .deliver(Changes(entries: [], next: cursor, isComplete: false)) : .catchUp
            }
            let changes = buffer.changes(in: range, after: cursor)
            guard changes.entries.isEmpty, !isOver else { return .deliver(changes) }
            cursor = changes.next
            guard mayPoll else { return .park(after: buffer.through) }
            state.poller = number
            return .poll(after: buffer.through)
        }
    }

    /// Reads the store's history until it has a write to the range, the present, or at least the time is up.
    private func read(
        _ range: KeyRange,
        after cursor: Timestamp,
        until deadline: MonotonicTime
    ) async throws(TransactionError) -> Changes {
        // A watch of no keys reads one, to have its cursor checked and advanced.
        let source = range.isEmpty ? KeyRange(followed.lower, followed.lower + [0]) : range
        var cursor = cursor
        while true {
            let share = await shares.reserveRead(values: .max)
            defer { withExtendedLifetime(share) {} }
            // Few at a time, because the leader reads past versions on the loop that gifts need too.
            let changes = try await database.history(in: source, after: cursor, limit: 500)
            let entries = changes.entries.filter { range.contains($0.key) }
            guard entries.isEmpty, !changes.isComplete, database.now < deadline, !Task.isCancelled else {
                return Changes(entries: entries, next: changes.next, isComplete: changes.isComplete)
            }
            cursor = changes.next
        }
    }

    private func poll(
        after through: Timestamp,
        for cursor: Timestamp,
        until deadline: MonotonicTime
    ) async throws(TransactionError) {
        let changes: Changes
        do {
            let wait = max(.milliseconds(20), min(Self.pollWait, deadline - database.now))
            changes = try await database.history(in: followed, after: through, limit: 2_000, wait: wait)
        } catch {
            // These two concern the buffer's position, which may differ from the callers' cursors.
            let isPosition = if case .invalid = error { true } else { error == .snapshotTooOld }
            let waiters = state.withLock { state in
                if isPosition { state.buffer = nil }
                return state.waiters.takeAll { _ in true }
            }
            for waiter in waiters {
                waiter.continuation.resume(returning: isPosition ? .resume(after: .zero) : .fail(error))
            }
            if !isPosition || cursor == through { throw error }
            return
        }
        let now = database.now
        let woken = state.withLock { state in
            state.buffer?.append(changes)
            state.lastUse = now
            var woken = state.waiters.take(for: changes.entries)
            if exchange(&state.hasAwaited, with: false) {
                woken += state.waiters.takeAll { $0.member?.isAwaited == true }
            }
            if now - state.lastTimeoutCheck >= Self.timeoutCheckInterval {
                state.lastTimeoutCheck = now
                woken += state.waiters.takeAll { $0.deadline <= now }
            }
            return woken
        }
        for waiter in woken { waiter.continuation.resume(returning: .resume(after: through)) }
    }

    private func park(
        _ number: UInt64,
        _ range: KeyRange,
        _ through: Timestamp,
        _ member: WatchGroup.Member?,
        until deadline: MonotonicTime
    ) async -> Signal {
        await withTaskCancellationHandler {
            await withCheckedContinuation { continuation in
                let isParked = state.withLock { state in
                    guard state.buffer?.through == through, state.poller != nil, !Task.isCancelled else { return false }
                    let waiter = WaiterIndex.Waiter(
                        number: number,
                        range: range,
                        deadline: deadline,
                        member: member,
                        continuation: continuation
                    )
                    state.waiters.insert(waiter)
                    if member?.isAwaited == true { state.hasAwaited = true }
                    return true
                }
                if !isParked { continuation.resume(returning: .resume(after: .zero)) }
            }
        } onCancel: {
            let waiter = state.withLock { $0.waiters.take(number: number, range: range) }
            waiter?.continuation.resume(returning: .resume(after: .zero))
        }
    }

    /// Passes the polling on, if it is the caller's turn.
    private func leave(_ number: UInt64) {
        let next: (waiter: WaiterIndex.Waiter, through: Timestamp)? = state.withLock { state in
            guard state.poller == number else { return nil }
            let waiter = state.waiters.takeNewest()
            state.poller = waiter?.number
            return waiter.map { ($0, state.buffer?.through ?? .zero) }
        }
        if let next { next.waiter.continuation.resume(returning: .resume(after: next.through)) }
    }
}
