import APIRequestHandling
package import APISiteServices
package import KVStore

/// Shares one read of a list's changes among all clients of this node that follow the list.
///
///     client A, after 40 ┐
///     client B, after 42 ├──▶ one read, after 40 ──▶ each gets the entries after its own cursor
///     client C, after 45 ┘
///
/// A read that finds something starts a pause, for which the list's next read waits. So clients get one update in each
/// interval, and nothing is dropped. A read that was cut off by its limit starts no pause, because otherwise a busy
/// list would fall behind.
package actor SharedChangeReader<List: Hashable & Sendable, Item: Sendable> {
    package typealias Read = @Sendable (List, _ after: Timestamp, _ wait: Duration) async throws -> ChangeBatch<Item>
    typealias Sleep = @Sendable (_ until: ContinuousClock.Instant) async throws -> Void

    private struct Reading {
        let number: Int
        let after: Timestamp
        let result: SharedResult<ChangeBatch<Item>>
    }

    private let read: Read
    private let interval: Duration
    private let sleep: Sleep
    private var pauseEnds: [List: ContinuousClock.Instant] = [:]
    private var readings: [List: Reading] = [:]
    private var numbers = 0
    /// The long-poll timeout, after which clients poll again.
    private static var pollTimeout: Duration { .seconds(20) }

    package init(_ read: @escaping Read) {
        self.init(interval: FeedUpdate.interval, sleep: { try await Task.sleep(until: $0) }, read: read)
    }

    init(interval: Duration, sleep: @escaping Sleep, read: @escaping Read) {
        self.interval = interval
        self.sleep = sleep
        self.read = read
    }

    /// Returns the changes after `cursor`. Waits if there are none, and returns an empty result on timeout.
    package func news(in list: List, after cursor: Timestamp) async throws -> ChangeBatch<Item> {
        try await sharedRead(of: list, after: cursor).value.after(cursor)
    }

    /// Joins a read, or starts one. The read continues for later clients if this client leaves.
    func sharedRead(of list: List, after cursor: Timestamp) -> SharedResult<ChangeBatch<Item>> {
        if let reading = readings[list], reading.after <= cursor { return reading.result }
        numbers += 1
        let number = numbers
        let result = SharedResult { try await self.perform(number, of: list, after: cursor) }
        // The read with the earliest cursor can serve the most clients.
        readings[list] = Reading(number: number, after: cursor, result: result)
        return result
    }

    private func perform(_ number: Int, of list: List, after cursor: Timestamp) async throws -> ChangeBatch<Item> {
        defer { if readings[list]?.number == number { readings[list] = nil } }
        if let end = pauseEnds[list] { try await sleep(end) }
        let batch = try await read(list, cursor, Self.pollTimeout)
        if batch.isComplete, !batch.entries.isEmpty { pause(list) }
        return batch
    }

    private func pause(_ list: List) {
        if let end = pauseEnds[list], end > .now { return }
        let end = ContinuousClock.now + interval
        pauseEnds[list] = end
        // A read that is already under way would give those who join it a second update.
        readings[list] = nil
        Task {
            try? await Task.sleep(until: end)
            if self.pauseEnds[list] == end { self.pauseEnds[list] = nil }
        }
    }
}
