import DomainCore

/// The sessions that this node is reading from the gateway, so that concurrent readers of a payment share one call.
actor SessionReads {
    private var reads: [PaymentID: (count: Int, waiting: [CheckedContinuation<Void, Never>])] = [:]

    /// Registers a read, even if another is in flight.
    func begin(_ id: PaymentID) { reads[id, default: (0, [])].count += 1 }

    /// Registers a read and returns true. If a read is already in flight, waits for its end and returns false.
    func beginOrJoin(_ id: PaymentID) async -> Bool {
        guard reads[id] != nil else {
            begin(id)
            return true
        }
        await withCheckedContinuation { reads[id]?.waiting.append($0) }
        return false
    }

    func waiting(for id: PaymentID) -> Int { reads[id]?.waiting.count ?? 0 }

    /// Performs a registered read, and then wakes the waiting readers. `read` must also store its result.
    nonisolated func ending<Value>(_ id: PaymentID, _ read: () async throws -> Value) async throws -> Value {
        let result: Result<Value, any Error>
        do { result = .success(try await read()) } catch { result = .failure(error) }
        await end(id)
        return try result.get()
    }

    private func end(_ id: PaymentID) {
        guard let (count, waiting) = reads.removeValue(forKey: id) else { preconditionFailure("no read is registered") }
        if count > 1 { reads[id] = (count - 1, []) }
        for reader in waiting { reader.resume() }
    }
}
