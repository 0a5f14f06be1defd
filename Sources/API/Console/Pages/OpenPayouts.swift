import APISiteServices

/// Finds the payouts that wait for an admin.
///
/// Payouts have no index by status. A closed payout never reopens, so each scan remembers where the next scan can stop.
actor OpenPayouts {
    /// A payout's id is minted before its commit, so a new one can appear behind the most recent ones. `closedThrough`
    /// therefore never moves to a payout that is younger than this.
    private static let commitMargin = Duration.hours(1)

    /// This payout and all older ones are closed.
    private(set) var closedThrough: PayoutID?

    /// Returns all payouts with the given status, newest first, as one page. The status must be an open one.
    func list(_ status: Payout.Status, of payouts: Payouts, at now: Instant) async throws -> Page<Payout> {
        let end = closedThrough
        var found: [Payout] = []
        var boundary: PayoutID?
        let pageSize = end == nil ? PageRequest.limits.upperBound : PageRequest.usualLimit
        for try await payout in ListCursor(pageSize: pageSize, { try await payouts.all($0) }) {
            if let end, payout.id <= end { break }
            if payout.status == status { found.append(payout) }
            let isSettled = !payout.status.isOpen && now.duration(since: payout.made) > Self.commitMargin
            boundary = isSettled ? boundary ?? payout.id : nil
        }
        closedThrough = boundary ?? closedThrough
        return Page(items: found, places: found.map { _ in [] }, next: nil)
    }
}
