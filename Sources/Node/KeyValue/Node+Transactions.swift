public import KVStore

/// Transactions on a running node, callable from any thread.
extension Node: LoopTransactionBackend {
    /// The machine's monotonic clock.
    public var now: MonotonicTime { SystemClock().now }

    /// The cluster's feature level, as last seen by the node's loop.
    public var level: FeatureLevel { levels.level }

    /// Runs a request on the node's loop. Throws `last` if the node stops first.
    public func transacting<Value: Sendable>(
        orElse last: TransactionError,
        _ body: @escaping @Sendable (StoreLoop, @escaping (Result<Value, TransactionError>) -> Void) -> Void
    ) async throws(TransactionError) -> Value {
        let result: Result<Value, TransactionError>
        do throws(NodeStopped) {
            result = try await asking(body)
        } catch {
            throw last
        }
        return try result.get()
    }

    /// Commits on the node's loop; see ``Database/commit(_:patience:trace:reply:)``.
    public func commit(
        _ draft: TransactionDraft,
        _ attempt: TransactionAttempt,
        patience: Duration,
        trace: String,
        reply: @escaping @Sendable (Result<Timestamp, TransactionError>) -> Void
    ) -> Bool {
        startRequest(trace: trace) { loop, call in
            loop.commit(draft, attempt, patience: patience) { response in call.end { reply(response) } }
        } orElse: {
            reply(.failure(.unknown))
        }
        return true
    }

    /// Enqueues `body` on the node's loop without waiting for it.
    public func tell(_ body: @escaping @Sendable (StoreLoop) -> Void) {
        thread.enqueue { [holder] in holder.loop.map(body) }
    }

    /// Reads the loop's last published state.
    public func leads(_ key: [UInt8]) -> Bool { view.leads(key) }

    /// Reads the loop's last published state.
    public func partitionRange(of key: [UInt8]) -> KeyRange? { view.partitionRange(of: key) }

    /// Reads the loop's last published state.
    public var estimatedNow: Timestamp { view.clusterTime(at: now) }

    /// Reads the loop's last published state.
    public var isTimeLate: Bool { view.isTimeLate(at: now) }

    public func attempt(age: TransactionAge?) -> TransactionAttempt { attempts.next(age: age) }
}

extension Node: RecoveryWitness {
    package var recoveredAt: Timestamp { view.recoveredAt }
}
