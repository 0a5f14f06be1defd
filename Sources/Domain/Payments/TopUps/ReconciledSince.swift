public import DomainCore

/// The lower bound on the ids of top-ups that may still be processing, maintained across reconciliation scans.
///
///     ──── all ended ────┬── may be processing ──────────────▶ newer ids
///                        └ the oldest one seen, or an id minted `looks` scans ago
///
/// An id is minted shortly before its top-up begins, and ids increase with time. A top-up whose id was minted many
/// scans ago has therefore either begun or never will. If it is still processing, a scan has seen it.
public struct ReconciledSince: Sendable {
    /// The number of complete scans by which the bound lags. At five seconds per scan this is ten minutes, more than
    /// ten times the maximum duration of a request.
    public static let looks = 120

    /// The id at which the next scan starts, or nil if it must cover all top-ups.
    public private(set) var since: TransferID?
    /// One id from the time of each recent scan, oldest first.
    private var ids: [TransferID] = []

    public init() {}

    /// Records the result of a complete scan.
    ///
    /// - Parameters:
    ///   - oldest: The oldest top-up that is still processing, if any.
    ///   - id: An id minted before the scan began.
    public mutating func looked(oldest: TransferID?, id: TransferID) {
        ids.append(id)
        guard ids.count > Self.looks else { return }
        let settled = ids.removeFirst()
        since = min(oldest ?? settled, settled)
    }
}
