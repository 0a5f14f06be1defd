public import DomainCore
import DomainLedger
import KVStore

/// Settles top-ups that the built-in gateway decides late and that no client polls. ``TopUpSettlementTask`` runs the
/// scan. It is unrelated to ``Reconciliation``, which compares the ledger with the payment gateway.
///
///     clearing account of home 0 … 63 ──▶ holds, the oldest first ──▶ top-ups that are processing
///
/// No separate index is needed: each processing top-up has a hold on a gateway clearing account, and the scan skips the
/// other holds there. A scan keeps no durable state, so a node may crash during one, and concurrent scans are harmless.
/// Only the gateway's decision ends a top-up, however old it is.
///
/// Deleted holds leave tombstones in the store for a while, which would make scans ever slower. A periodic caller
/// therefore passes a lower bound: see ``ReconciledSince``.
extension TopUps {
    /// How long reconciliation leaves a new top-up to the request that began it.
    static let gracePeriod = Duration.seconds(1)
    /// The maximum number of range reads per batch, including reads that find no holds.
    private static let maxReadsPerBatch = 200

    /// The cursor of a reconciliation scan.
    public struct Place: Hashable, Sendable {
        fileprivate let home: Home
        /// The first key not yet scanned, or nil for the start of the home.
        fileprivate let key: [UInt8]?

        /// The start of the next home, or nil after the last home.
        fileprivate var nextHome: Place? {
            guard Int(home.number) + 1 < Home.count else { return nil }
            return Place(home: Home(home.number + 1), key: nil)
        }
    }

    /// The result of one batch of a scan.
    public struct Reconciled: Hashable, Sendable {
        /// The number of top-ups that were settled, whether succeeded or declined.
        public internal(set) var settled = 0
        /// The number of top-ups whose outcome is still unknown.
        public internal(set) var waiting = 0
        /// The number of top-ups that could not be read or settled. The next scan retries them. The unreadable
        /// remainder of a home counts as one.
        public internal(set) var failed = 0
        /// The oldest top-up that may still be processing, or nil if there is none.
        public internal(set) var oldest: TransferID?
        /// Whether the batch ended because the rest of a home could not be read, possibly after a full read timeout.
        /// `next` then points to the next home, so other homes are not blocked.
        public internal(set) var hasPassedOver = false
        /// The cursor for the next batch, or nil if the scan is complete.
        public internal(set) var next: Place?

        /// Records a top-up that has not ended.
        fileprivate mutating func recordUnsettled(_ id: TransferID) { oldest = min(oldest ?? id, id) }
    }

    /// Queries the gateway for a batch of processing top-ups and settles those that it has decided.
    ///
    /// - Parameters:
    ///   - place: The cursor from the previous batch, or nil to start a scan.
    ///   - since: The inclusive lower bound on ids, if any.
    ///   - until: The exclusive upper bound on ids, if any. Passing an id minted at the start of the scan guarantees
    ///     that the scan ends, however fast new top-ups arrive.
    ///   - limit: The maximum number of holds to examine.
    /// - Throws: ``TransactionError`` if no snapshot can be taken. Data that cannot be read from the snapshot is
    ///   skipped.
    public func reconcile(
        from place: Place? = nil,
        since: TransferID? = nil,
        until: TransferID? = nil,
        limit: Int = 100
    ) async throws -> Reconciled {
        precondition(limit > 0, "limit must be positive")
        let snapshot = try await services.database.snapshot()
        var cursor = place ?? Place(home: Home(0), key: nil)
        var reconciled = Reconciled()
        var left = limit
        var reads = 0
        func bounds(_ home: Home) -> (lower: [UInt8], upper: [UInt8]) {
            let clearing = LedgerAccount.platform(.gatewayClearing, home)
            let holds = LedgerKeys.holds(at: clearing).range
            return (
                since.map { LedgerKeys.hold(at: clearing, $0).bytes } ?? holds.lower,
                until.map { LedgerKeys.hold(at: clearing, $0).bytes } ?? holds.upper
            )
        }
        // Usually no top-up is processing, which one round trip shows. After an error, the homes are read one by one.
        if place == nil {
            let ranges = Home.all.map(bounds).filter { $0.lexicographicallyPrecedes($1) }.map { KeyRange($0, $1) }
            let pages = try? await snapshot.scan(ranges, limit: 1)
            if pages?.allSatisfy({ $0.entries.isEmpty && $0.next == nil }) == true { return reconciled }
        }
        while left > 0, reads < Self.maxReadsPerBatch {
            let (first, upper) = bounds(cursor.home)
            let lower = cursor.key ?? first
            var page = EntryPage(entries: [], next: nil)
            reads += 1
            do {
                if lower.lexicographicallyPrecedes(upper) {
                    page = try await snapshot.scan(KeyRange(lower, upper), limit: left)
                }
                try await reconcile(page.entries, snapshot, since, &reconciled)
            } catch is TransactionError {
                reconciled.failed += 1
                reconciled.recordUnsettled(since ?? Self.first)
                reconciled.hasPassedOver = true
                reconciled.next = cursor.nextHome
                return reconciled
            }
            left -= page.entries.count
            if let key = page.next {
                cursor = Place(home: cursor.home, key: key)
            } else {
                guard let next = cursor.nextHome else { return reconciled }
                cursor = next
            }
        }
        reconciled.next = cursor
        return reconciled
    }

    /// The smallest possible id. Used as a conservative bound if a top-up cannot be identified.
    private static let first = TransferID(1)

    private func reconcile(
        _ holds: [EntryPage.Entry],
        _ snapshot: Snapshot,
        _ since: TransferID?,
        _ reconciled: inout Reconciled
    ) async throws {
        var ids: [TransferID] = []
        var keys: [[UInt8]] = []
        for item in holds {
            guard let hold = try? Stored<LedgerEntry>(item.entry, at: item.key).record else {
                // Verification reports the details.
                reconciled.failed += 1
                reconciled.recordUnsettled((try? LedgerKeys.transfer(ofHold: item.key)) ?? since ?? Self.first)
                continue
            }
            guard hold.kind == .topUp, case .wallet(let user) = hold.counterpart else { continue }
            ids.append(TransferID(hold.reference))
            keys.append(WalletKeys.topUp(TransferID(hold.reference), of: user).bytes)
        }
        if keys.isEmpty { return }
        for (index, entry) in try await snapshot.get(keys).enumerated() {
            try Task.checkCancellation()
            let before = reconciled.settled
            if let entry, let topUp = try? Stored<TopUp>(entry, at: keys[index]).record {
                await reconcile(topUp, age: snapshot.timestamp.instant.duration(since: topUp.begun), &reconciled)
            } else {
                // Verification reports the details.
                reconciled.failed += 1
            }
            if reconciled.settled == before { reconciled.recordUnsettled(ids[index]) }
        }
    }

    private func reconcile(_ topUp: TopUp, age: Duration, _ reconciled: inout Reconciled) async {
        guard topUp.status == .processing else { return }
        if topUp.payment != nil {
            // The payment's own job settles it.
            reconciled.waiting += 1
            return
        }
        let chargeStatus = age < Self.gracePeriod ? .processing : await gateway.status(of: topUp.charge, age: age)
        if chargeStatus == .processing {
            reconciled.waiting += 1
            return
        }
        do {
            _ = try await transactWithRetries { txn, entry in try await settle(topUp, chargeStatus, as: entry, in: txn)
            }
            reconciled.settled += 1
        } catch {
            reconciled.failed += 1
        }
    }
}
