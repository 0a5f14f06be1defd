import DomainCore
import KVStore

/// Finds transactions that the gateway listed after the cursor had passed their position.
///
/// A run searches only if the balances differ. The search does not move the cursor, so it never delays new
/// transactions.
extension Reconciliation {
    struct LateSearch {
        /// The search of scheduled runs. They repeat it while a difference lasts, so it must cost a small account only
        /// one request.
        static let recent = LateSearch(maxPages: 10, maxAge: .days(3))
        /// The search of a run that an administrator has started.
        static let thorough = LateSearch(maxPages: 200, maxAge: nil)

        let maxPages: Int
        let maxAge: Duration?
    }

    /// Reads the list from its newest transaction backwards, and returns whether there are new entries.
    func enterLateTransactions(
        _ search: LateSearch,
        _ gateway: any PaymentGateway,
        until deadline: Instant
    ) async throws -> Bool {
        let known = try await progress(in: services.database.snapshot()).totals.count
        var cursor: String?
        for _ in 0..<search.maxPages where services.now < deadline {
            let page = try await gateway.transactions(inPayout: nil, after: cursor, timeout: Self.requestTimeout).get()
            guard try await enter(page.transactions, until: deadline), page.hasMore,
                let oldest = page.transactions.first
            else { break }
            if let maxAge = search.maxAge, oldest.created.advanced(by: maxAge) < services.now { break }
            cursor = page.cursor
        }
        return try await progress(in: services.database.snapshot()).totals.count > known
    }
}
