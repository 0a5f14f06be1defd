import Synchronization

/// Limits the total memory held for request bodies and large responses.
///
/// Otherwise 10,000 slow clients with one value each could hold 10 GB.
package final class MemoryBudget: Sendable {
    /// Reserves bytes elsewhere, for the lifetime of the result.
    package typealias Source = @Sendable (Int) throws(Problem) -> any AnyObject & Sendable

    private let limitBytes: Int
    private let heldBytes = Atomic(0)
    private let source: Source?

    package init(limitBytes: Int) {
        self.limitBytes = limitBytes
        source = nil
    }

    /// Creates a budget whose reservations also count against another limit.
    package init(limitBytes: Int, drawingOn source: @escaping Source) {
        self.limitBytes = limitBytes
        self.source = source
    }

    /// The number of bytes currently reserved.
    package var held: Int { heldBytes.load(ordering: .relaxed) }

    /// Whether a further reservation would leave at least half of the budget free.
    package func staysHalfFree(with bytes: Int) -> Bool { held + bytes <= limitBytes / 2 }

    /// The limit for memory that only saves work. It leaves space for requests that need half of the budget free.
    func staysThreeQuartersFree(with bytes: Int) -> Bool { held + bytes <= limitBytes / 4 }

    /// Reserves memory for a cache. Returns nil unless three quarters of the budget stay free.
    package func reserveForCache(_ bytes: Int) -> Reservation? {
        staysThreeQuartersFree(with: bytes) ? reserve(bytes) : nil
    }

    /// Reserves memory for the lifetime of the returned object. Returns nil if the budget is exhausted.
    package func reserve(_ bytes: Int) -> Reservation? { try? reserve(bytes, refusal: "") }

    /// - Parameter refusal: The detail of the 503 if this budget is exhausted. Its source has its own.
    func reserve(_ bytes: Int, refusal: String) throws(Problem) -> Reservation {
        precondition(bytes >= 0, "a reservation must not be negative")
        let loan = try source?(bytes)
        let (_, held) = heldBytes.add(bytes, ordering: .relaxed)
        guard held <= limitBytes else {
            heldBytes.subtract(bytes, ordering: .relaxed)
            throw .overloaded(refusal)
        }
        return Reservation(bytes: bytes, of: self, loan)
    }

    /// Reserved memory, which is returned to the budget on deinitialization.
    package final class Reservation: Sendable {
        private let bytes: Int
        private let budget: MemoryBudget
        private let loan: (any AnyObject & Sendable)?

        fileprivate init(bytes: Int, of budget: MemoryBudget, _ loan: (any AnyObject & Sendable)?) {
            self.bytes = bytes
            self.budget = budget
            self.loan = loan
        }

        deinit { budget.heldBytes.subtract(bytes, ordering: .relaxed) }
    }
}
