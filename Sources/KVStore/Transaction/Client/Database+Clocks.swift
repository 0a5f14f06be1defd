/// The operators' view of cluster time. Only a store loop has clocks.
extension Database {
    /// Whether cluster time has stood still for longer than it makes up by itself, and waits for an operator to confirm
    /// the date. It is false after a jump of the clocks in a running cluster; see ``DateCheck``. Reading it is cheap.
    public var isTimeLate: Bool { backend.isTimeLate }

    /// Returns nil if this node has no cluster time yet.
    package func clockReport() async throws(TransactionError) -> ClockReport? {
        guard let node = backend as? any LoopTransactionBackend else { return nil }
        return try await node.transacting(orElse: .stopping) { loop, reply in reply(.success(loop.clockReport)) }
    }

    /// See ``StoreLoop/orderClockConfirmation(within:timeoutTicks:reply:)``.
    package func confirmClocks(within expected: ClosedRange<UInt64>) async throws(TransactionError) -> AdminOutcome {
        guard let node = backend as? any LoopTransactionBackend else { return .done }
        return try await node.transacting(orElse: .unknown) { loop, reply in
            let timeout = loop.ticks(of: .seconds(3))
            loop.orderClockConfirmation(within: expected, timeoutTicks: timeout) { reply(.success($0)) }
        }
    }

    /// See ``StoreLoop/orderTimeStep(past:timeoutTicks:reply:)``.
    package func stepTime(past floor: Timestamp) async throws(TransactionError) -> AdminOutcome {
        guard let node = backend as? any LoopTransactionBackend else { return .done }
        return try await node.transacting(orElse: .unknown) { loop, reply in
            loop.orderTimeStep(past: floor, timeoutTicks: loop.ticks(of: .seconds(3))) { reply(.success($0)) }
        }
    }
}
