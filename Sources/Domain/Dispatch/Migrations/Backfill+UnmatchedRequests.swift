import DomainCore
import KVStore

extension Backfill {
    /// Builds ``DispatchRequest/unmatched`` for the requests that were stored below level 7.
    static let unmatchedRequests = Backfill("unmatched-dispatch-requests", since: 7)
}
