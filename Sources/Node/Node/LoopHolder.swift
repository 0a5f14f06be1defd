import KVStore

/// Owns the store loop and its pending callbacks. Confined to the loop's thread, which makes the unchecked `Sendable`
/// conformance safe.
final class LoopHolder: @unchecked Sendable {
    private(set) var loop: StoreLoop?
    private var scrubber: Scrubber?
    /// Pending calls by number.
    private var pending: [UInt64: PendingCall] = [:]
    private var lastNumber: UInt64 = 0

    /// Avoids the reabstraction thunk that Swift allocates for each closure in a dictionary.
    private struct PendingCall {
        let cancel: () -> Void
    }

    func attach(_ loop: StoreLoop, scrubber: Scrubber?) {
        self.loop = loop
        self.scrubber = scrubber
    }

    /// Registers a pending call and returns its number. `cancel` runs if the loop stops before the call completes.
    func register(_ cancel: @escaping () -> Void) -> UInt64 {
        lastNumber += 1
        pending[lastNumber] = PendingCall(cancel: cancel)
        return lastNumber
    }

    /// Removes a pending call. Returns false if it was already completed or cancelled.
    func complete(_ number: UInt64) -> Bool { pending.removeValue(forKey: number) != nil }

    /// Stops the scrubber, releases the loop and cancels all pending calls.
    func detach() {
        scrubber?.stop()
        scrubber = nil
        loop = nil
        let all = pending.sorted { $0.key < $1.key }
        pending = [:]
        for (_, pending) in all { pending.cancel() }
    }
}
