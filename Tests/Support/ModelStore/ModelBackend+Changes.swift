public import KVStore

extension ModelBackend {
    /// Sets which keys this node leads. By default it leads all.
    public func lead(where leads: @escaping @Sendable ([UInt8]) -> Bool) {
        locked { $0.leads = leads }
    }

    /// Whether this node leads a key; see ``lead(where:)``.
    public func leads(_ key: [UInt8]) -> Bool { locked { $0.leads }(key) }

    /// Sets how the keys are divided into partitions. By default they are as in a new cluster.
    public func divide(into partitions: Int) {
        locked { $0.routing = RoutingTable(PartitionLayout(partitions: partitions).descriptors) }
    }

    /// The range of the partition that contains `key`; see ``divide(into:)``.
    public func partitionRange(of key: [UInt8]) -> KeyRange? { locked { $0.routing.descriptor(of: key)?.range } }

    public var estimatedNow: Timestamp { locked { Timestamp(milliseconds: $0.milliseconds) } }

    /// Waits in model time, until a write or until ``advance(by:)`` passes the deadline.
    public func changes(
        in ranges: [KeyRange],
        after cursor: Timestamp,
        limit: Int,
        wait: Duration
    ) async throws(TransactionError) -> Changes {
        try await follow(ranges, after: cursor, wait: wait) { state, cursor throws(TransactionError) in
            try state.changes(in: ranges, after: cursor, limit: limit)
        }
    }

    func follow(
        _ ranges: [KeyRange],
        after cursor: Timestamp,
        wait: Duration,
        _ read: (inout ModelState, Timestamp) throws(TransactionError) -> Changes
    ) async throws(TransactionError) -> Changes {
        let deadline = now + wait
        var cursor = cursor
        while true {
            let found = try await call { state throws(TransactionError) in
                try state.begin()
                return try read(&state, cursor)
            }
            guard found.entries.isEmpty, now < deadline, !Task.isCancelled else { return found }
            cursor = found.next
            await park(ranges, after: cursor, until: deadline)
        }
    }

    private func park(_ ranges: [KeyRange], after cursor: Timestamp, until deadline: MonotonicTime) async {
        let number = locked { $0.nextSubscriber() }
        await withTaskCancellationHandler {
            await withCheckedContinuation { continuation in
                let subscriber = ModelState.Subscriber(
                    ranges: ranges,
                    deadlineNanoseconds: deadline.nanoseconds,
                    continuation: continuation
                )
                if !locked({ $0.wait(number, after: cursor, subscriber) }) { continuation.resume() }
            }
        } onCancel: {
            locked { $0.cancelSubscriber(number) }?.resume()
        }
    }
}
