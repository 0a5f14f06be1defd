package import DomainCore
import DomainLedger
import KVStore

/// Finds the top-ups that the built-in gateway made. No real money was received for them.
///
/// These top-ups have no index, so the search reads the history of `gateway-clearing`, which also has every card
/// payment.
package struct BuiltInTopUps: Sendable {
    /// The maximum number of scans for one page.
    private static let scanLimit = 2 * Home.count

    private let services: Services

    package init(_ services: Services) { self.services = services }

    /// Lists the built-in top-ups that succeeded, in no particular order. A page may be short or empty and still have a
    /// next page.
    package func list(_ request: PageRequest) async throws -> Page<TopUp> {
        let snapshot = try await services.database.snapshot()
        // A cursor is a home's number, followed by a position in its history.
        var home = Int(request.after?.first ?? 0)
        var after = request.after.flatMap { $0.count > 1 ? Array($0.dropFirst()) : nil }
        var items: [TopUp] = []
        var places: [[UInt8]] = []
        for _ in 0..<Self.scanLimit where home < Home.count {
            let history = LedgerKeys.entries(of: .platform(.gatewayClearing, Home(UInt8(home))))
            let page = try await snapshot.records(
                LedgerEntry.self,
                under: history,
                PageRequest(limit: 500, after: after)
            )
            for (index, topUp) in try await Self.topUps(of: page.items.map(\.record), snapshot) {
                items.append(topUp)
                places.append([UInt8(home)] + page.places[index])
                if items.count == request.limit { return Page(items: items, places: places, next: places.last) }
            }
            after = page.next
            if after == nil { home += 1 }
        }
        return Page(items: items, places: places, next: home < Home.count ? [UInt8(home)] + (after ?? []) : nil)
    }

    /// Counts and sums the built-in top-ups that succeeded.
    func total() async throws -> (count: Int64, sums: CurrencySums) {
        var count = Int64(0)
        var sums = CurrencySums()
        var topUps = ListCursor { try await list($0) }
        while let page = try await topUps.nextPage() {
            try Task.checkCancellation()
            count += Int64(page.items.count)
            for topUp in page.items { sums.add(topUp.money.amount, topUp.money.currency) }
        }
        return (count, sums)
    }

    /// Returns whether a built-in top-up is still processing.
    func hasUnsettled() async throws -> Bool {
        let snapshot = try await services.database.snapshot()
        for home in Home.all {
            let entries = try await snapshot.holds(at: .platform(.gatewayClearing, home)).collect().map(\.record)
            if try await !Self.topUps(of: entries, snapshot).isEmpty { return true }
        }
        return false
    }

    /// Returns the built-in top-ups among the entries, each with the index of its entry.
    private static func topUps(of entries: [LedgerEntry], _ snapshot: Snapshot) async throws -> [(Int, TopUp)] {
        let keys = entries.enumerated().compactMap { index, entry -> (index: Int, bytes: [UInt8])? in
            guard entry.kind == .topUp, case .wallet(let user) = entry.counterpart else { return nil }
            return (index, WalletKeys.topUp(TransferID(entry.reference), of: user).bytes)
        }
        var found: [(Int, TopUp)] = []
        for start in stride(from: 0, to: keys.count, by: TransactionLimits.operations) {
            let part = keys[start...].prefix(TransactionLimits.operations)
            for case (let key, let entry?) in zip(part, try await snapshot.get(part.map(\.bytes))) {
                let topUp = try Stored<TopUp>(entry, at: key.bytes).record
                if topUp.payment == nil { found.append((key.index, topUp)) }
            }
        }
        return found
    }
}
