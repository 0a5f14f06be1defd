package import KVStore
import Synchronization  // impure: locks only

/// The watches of one stream, which report their progress together. Each runs on a task of its own.
///
/// A client resumes all of them after the reported revision. It would lose an earlier event that was not sent yet, and
/// would get a later one twice. So a report is a barrier:
///
///     all have sent the present revision ──▶ hold later events ──▶ all have sent what any has ──▶ report ──▶ release
///
/// The first wait holds nothing, so a watch that replays a long history does not stop the others.
package final class WatchGroup: Sendable {
    private struct State {
        /// The timestamp up to which each member has sent its events. Its order has no effect.
        var sent: [UInt64: Timestamp] = [:]
        /// The greatest revision that was given to a member, or reported.
        var highest = Timestamp.zero
        /// The revision that a report waits for, or zero, and the number of members below it.
        var target = Timestamp.zero
        var behind = 0
        var isHolding = false
        var lastNumber: UInt64 = 0
        var waiters: [CheckedContinuation<Void, Never>] = []

        mutating func aim(at revision: Timestamp) {
            target = revision
            behind = sent.values.count { $0 < revision }
        }
    }

    private let state = Mutex(State())

    package init() {}

    /// Calls `send` with a revision that is at least the present one, once all watches have sent exactly the events up to
    /// it. Calls must not overlap.
    package func reportProgress(of view: NamespaceView, _ send: (Timestamp) async throws -> Void) async throws {
        let present = try await view.present().revision
        defer {
            state.withLock {
                $0.target = .zero
                $0.behind = 0
                $0.isHolding = false
            }
            wakeWaiters()
        }
        state.withLock { $0.aim(at: present) }
        try await waitForMembers(of: view)
        let revision = state.withLock { state in
            state.isHolding = true
            state.highest = max(state.highest, present)
            state.aim(at: state.highest)
            return state.highest
        }
        try await waitForMembers(of: view)
        try view.runtime.checkCurrent(epoch: view.namespace.epoch)
        try await send(revision)
    }

    private func waitForMembers(of view: NamespaceView) async throws {
        while state.withLock({ $0.behind > 0 }) {
            view.runtime.hub.wakeAwaited()
            await wait { $0.behind > 0 }
            try Task.checkCancellation()
        }
    }

    /// Waits for a report in progress, which does not speak for the new member.
    ///
    /// - Parameter revision: The one at which the watch is confirmed. No later report is below it.
    func join(after cursor: Timestamp, at revision: Timestamp) async throws -> Member {
        while true {
            let number: UInt64? = state.withLock { state in
                if state.isHolding { return nil }
                state.highest = max(state.highest, revision)
                state.lastNumber += 1
                state.sent[state.lastNumber] = cursor
                if cursor < state.target { state.behind += 1 }
                return state.lastNumber
            }
            if let number { return Member(self, number) }
            await wait { $0.isHolding }
            try Task.checkCancellation()
        }
    }

    /// Suspends if the condition holds, until it may have changed or the task is cancelled.
    private func wait(if condition: @Sendable (State) -> Bool) async {
        await withTaskCancellationHandler {
            await withCheckedContinuation { (continuation: CheckedContinuation<Void, Never>) in
                let isWaiting = state.withLock { state in
                    guard condition(state), !Task.isCancelled else { return false }
                    state.waiters.append(continuation)
                    return true
                }
                if !isWaiting { continuation.resume() }
            }
        } onCancel: {
            wakeWaiters()
        }
    }

    private func wakeWaiters() {
        for waiter in state.withLock({ exchange(&$0.waiters, with: []) }) { waiter.resume() }
    }

    /// One watch of a group.
    final class Member: Sendable {
        private let group: WatchGroup
        private let number: UInt64

        fileprivate init(_ group: WatchGroup, _ number: UInt64) {
            self.group = group
            self.number = number
        }

        deinit { leave() }

        /// Whether a report waits for this watch.
        var isAwaited: Bool { group.state.withLock { $0.sent[number] ?? .max < $0.target } }

        /// Records that the watch has no unsent events up to a timestamp.
        func advance(to timestamp: Timestamp) {
            let wasLast = group.state.withLock { state in
                guard let old = state.sent[number], old < timestamp else { return false }
                state.sent[number] = timestamp
                guard old < state.target, timestamp >= state.target else { return false }
                state.behind -= 1
                return state.behind == 0
            }
            if wasLast { group.wakeWaiters() }
        }

        func leave() {
            advance(to: .max)
            group.state.withLock { $0.sent[number] = nil }
        }

        /// Returns the first part of a page that may be sent, and waits while there is none.
        func admit(_ changes: Changes) async -> Changes {
            guard let first = changes.entries.first?.timestamp else { return changes }
            advance(to: Timestamp(first.rawValue - 1))
            while true {
                let admitted = group.state.withLock { state in
                    let part = state.isHolding ? changes.prefix(through: state.target) : changes
                    state.highest = max(state.highest, part.entries.last?.timestamp ?? .zero)
                    return part
                }
                guard admitted.entries.isEmpty, !Task.isCancelled else { return admitted }
                await group.wait { $0.isHolding && $0.target < first }
            }
        }
    }
}

extension Changes {
    fileprivate func prefix(through timestamp: Timestamp) -> Changes {
        guard let end = entries.firstIndex(where: { $0.timestamp > timestamp }) else { return self }
        let next = Timestamp(entries[end].timestamp.rawValue - 1)
        return Changes(entries: Array(entries[..<end]), next: next, isComplete: false)
    }
}
