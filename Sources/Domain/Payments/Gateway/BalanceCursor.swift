package import DomainCore

/// Reads the gateway's balance transactions from the oldest onwards, one request at a time. The gateway lists them
/// newest first, so the cursor has two phases:
///
///     seeking   pages towards the oldest transaction, and returns nothing until it is found
///     reading   pages towards the newest
///
/// A transaction can appear in the list after a newer one. Each pass therefore ends by rewinding to the last
/// transaction that was older than ``overlap`` when it was read. A wrong clock only widens or narrows that overlap.
/// Reconciliation finds a transaction that appears even later through its payout, or through the difference between the
/// balances.
package struct BalanceCursor: Hashable, Sendable {
    package static let overlap = Duration.minutes(2)

    /// The list request for the next page.
    package enum Query: Hashable, Sendable {
        case newest
        case olderThan(String)
        case newerThan(String)
    }

    package private(set) var query = Query.newest
    /// The transaction up to which the list is final, or nil if the next pass must start with the oldest.
    private var checkpoint: String?

    /// Parses a stored cursor. A nil or unreadable cursor starts from the beginning.
    package init(_ text: String?) {
        let parts = (text ?? "").split(separator: " ").map(String.init)
        guard parts.count >= 2 else { return }
        switch parts[0] {
        case "older": query = .olderThan(parts[1])
        case "newer":
            query = .newerThan(parts[1])
            checkpoint = parts.count > 2 ? parts[2] : nil
        default: break
        }
    }

    private var text: String {
        switch query {
        case .newest: "start"
        case .olderThan(let id): "older \(id)"
        case .newerThan(let id): "newer \(id)" + (checkpoint.map { " \($0)" } ?? "")
        }
    }

    /// Converts the gateway's response to ``query``.
    ///
    /// - Parameters:
    ///   - listed: Newest first.
    ///   - hasMore: Whether the list continues in the query's direction.
    ///   - now: The time at which the request was sent.
    package func page(_ listed: [BalanceTransaction], hasMore: Bool, now: Instant) -> BalancePage {
        var next = self
        var continues = hasMore
        switch query {
        case .newerThan: break
        case .newest, .olderThan:
            if hasMore, let oldest = listed.last {
                next.query = .olderThan(oldest.id)
                return BalancePage(transactions: [], cursor: next.text, hasMore: true)
            }
            continues = query != .newest
        }
        let transactions = Array(listed.reversed())
        // The checkpoint must not pass a part of the list that was still open when this pass read it.
        if isAtCheckpoint {
            let final = transactions.prefix { now.duration(since: $0.created) >= Self.overlap }
            next.checkpoint = final.last?.id ?? checkpoint
        }
        if continues, let newest = transactions.last {
            next.query = .newerThan(newest.id)
            return BalancePage(transactions: transactions, cursor: next.text, hasMore: true)
        }
        next.query = next.checkpoint.map { .newerThan($0) } ?? .newest
        return BalancePage(transactions: transactions, cursor: next.text, hasMore: false)
    }

    private var isAtCheckpoint: Bool {
        guard case .newerThan(let id) = query else { return true }
        return id == checkpoint
    }
}
