import DomainAccounts
import DomainCore
import DomainEvents
import KVStore

/// Divides the transactions of each automatic gateway payout among the events, during a reconciliation. The resulting
/// lines only explain the payout, and change no balance.
///
/// Each commit moves the payout's cursor, so a transaction is counted once, whichever nodes run or crash.
///
/// A failed payout appears as one credit in the list of the next payout. The failed payout's own list is then read too,
/// because it contains the gifts, and the debit that cancels the credit.
///
/// A chargeback appears in full on the line of the events, even if the ledger takes a part of it from a payer who was
/// refunded before.
extension Reconciliation {
    /// A commit ends with the balance transaction that reaches this number of lines. One transaction has at most 101
    /// lines.
    private static let linesPerCommit = 150

    private struct Item {
        let entry: BalanceEntry
        var lines: [(organization: OrganizationID, line: GatewayPayoutLine)] = []
        /// Whether the transaction belongs to the payment of an order, which has no event and therefore no lines.
        var isOrder = false
    }

    /// Itemizes the pending payouts. Takes at least one step, even after the deadline.
    ///
    /// - Returns: False if time ran out.
    func itemizePayouts(_ gateway: any PaymentGateway, until deadline: Instant) async throws -> Bool {
        let snapshot = try await services.database.snapshot()
        for try await stored in snapshot.all(GatewayPayout.byState, under: GatewayPayoutKeys.payouts(.pending)) {
            var payout = stored.record
            while payout.state == .pending, let next = try await advance(payout, gateway, until: deadline) {
                if services.now >= deadline { return false }
                payout = next
            }
        }
        return true
    }

    /// Itemizes one more page of a payout, and returns the payout. Returns nil if it has to wait for a later run.
    private func advance(
        _ old: GatewayPayout,
        _ gateway: any PaymentGateway,
        until deadline: Instant
    ) async throws -> GatewayPayout? {
        var payout = old
        if payout.arrival == nil {
            switch await gateway.fetchPayout(payout.id, timeout: Self.requestTimeout) {
            case .success(let status):
                if status.listing == .inProgress { return nil }
                if status.listing == .unavailable { payout.state = .manual }
                payout.arrival = status.arrival
            // The payout belongs to a gateway account that the cluster used earlier.
            case .failure(let error) where error.kind == .notFound: payout.state = .manual
            case .failure(let error): throw error
            }
            if payout.state == .manual { return try await commit([], to: payout, replacing: old) }
        }
        let page = try await gateway.transactions(
            inPayout: payout.repeating ?? payout.id,
            after: payout.cursor,
            timeout: Self.requestTimeout
        ).get()
        // Some of these transactions may have appeared in the account's list after its cursor had passed them.
        guard try await enter(page.transactions, until: deadline) else { return old }
        let items = try await items(of: page.transactions.reversed())
        if items.isEmpty, !page.transactions.isEmpty { return nil }
        payout.cursor = items.last?.entry.id ?? old.cursor
        let failed = try await failedPayouts(among: page.transactions.suffix(items.count), gateway)
        payout.toRepeat += failed.filter { $0 != old.id && $0 != old.repeating }
        if items.count == page.transactions.count, !page.hasMore { payout.endList() }
        return try await commit(items, to: payout, replacing: old)
    }

    /// Returns the ids of the failed payouts whose money these transactions return, if the gateway lists their content.
    private func failedPayouts(
        among transactions: ArraySlice<BalanceTransaction>,
        _ gateway: any PaymentGateway
    ) async throws -> [String] {
        var ids: [String] = []
        for transaction in transactions where transaction.payoutFailure != nil {
            guard case .payout(let id) = transaction.source, id != transaction.id else { continue }
            let status = try await gateway.fetchPayout(id, timeout: Self.requestTimeout).get()
            if status.listing == .available { ids.append(id) }
        }
        return ids
    }

    /// Stores the items' lines and the payout. Returns nil if another run has changed the payout.
    private func commit(
        _ items: [Item],
        to new: GatewayPayout,
        replacing old: GatewayPayout
    ) async throws -> GatewayPayout? {
        try await services.database.transact { txn in
            guard try await txn.record(at: GatewayPayoutKeys.payout(old.id))?.record == old else { return nil }
            var payout = new
            for item in items where item.entry.source != payout.id {
                let rest = item.lines.reduce(item.entry.net?.amount ?? 0) { $0 - $1.line.net }
                if item.entry.kind == .fee { payout.accountFees -= rest } else { payout.unassigned += rest }
            }
            let orders = items.filter(\.isOrder)
            if !orders.isEmpty, let charity = try await txn.siteCharity() {
                payout.orders += orders.reduce(0) { $0 + ($1.entry.net?.amount ?? 0) }
                // Orders have no event, and therefore no lines. An empty share still lists the payout for the charity.
                let (key, share) = try await Self.share(of: charity, in: &payout, txn)
                txn.put(share, at: key)
            }
            for (organization, line) in items.flatMap(\.lines) {
                var (key, share) = try await Self.share(of: organization, in: &payout, txn)
                share.add(line)
                txn.put(share, at: key)
                // The gateway lists the newest first, so the reversed count stores the lines oldest first.
                let lines = GatewayPayoutKeys.lines(in: payout.id, of: organization)
                txn.put(line, at: lines.appendingNewestFirst(UInt64(share.count)))
            }
            try await txn.save(payout, replacing: old)
            return payout
        }.value
    }

    /// Returns an organization's share of a payout, and counts the organization if the share is new. The caller stores
    /// the share.
    private static func share(
        of organization: OrganizationID,
        in payout: inout GatewayPayout,
        _ txn: Transaction
    ) async throws -> (DomainKey, GatewayPayoutShare) {
        let key = GatewayPayoutKeys.entry(payout, in: GatewayPayoutKeys.shares(of: organization))
        let stored = try await txn.record(GatewayPayoutShare.self, at: key)?.record
        if stored == nil { payout.organizations += 1 }
        return (key, stored ?? GatewayPayoutShare(of: payout.id))
    }

    // MARK: Dividing

    /// Returns the leading transactions that fit into a commit, up to the first that the ledger has not booked.
    private func items(of transactions: [BalanceTransaction]) async throws -> [Item] {
        let snapshot = try await services.database.snapshot()
        let entries: [BalanceEntry?] = try await snapshot.optionalRecords(
            at: transactions.map { ReconciliationKeys.entry($0.id) }
        )
        let rebuilt: [RebuiltCharge?] = try await snapshot.optionalRecords(
            at: transactions.compactMap { $0.intent.map(RebuiltCharge.key) }
        )
        let ids = transactions.compactMap(\.payment) + rebuilt.compactMap { $0?.payment }
        let charged = try await snapshot.payments(withIDs: ids)
        var organizations: [EventID: OrganizationID] = [:]
        var items = [Item]()
        var count = 0
        for (transaction, entry) in zip(transactions, entries) {
            guard let entry, entry.obstacle == nil, count < Self.linesPerCommit else { break }
            var item = Item(entry: entry)
            if let payment = charged.first(where: { $0.intent == entry.intent }) {
                item.isOrder = payment.purpose.kind == .order
                let parts = try await payments.purpose(of: payment).eventCredits(of: payment, in: snapshot)
                let weights = try await weights(of: transaction, payment, parts, snapshot)
                for line in Self.lines(of: entry, parts, weights) {
                    if organizations[line.event] == nil {
                        organizations[line.event] = try await snapshot.event(line.event)?.organizationID
                    }
                    if let organization = organizations[line.event] { item.lines.append((organization, line)) }
                }
            }
            items.append(item)
            count += item.lines.count
        }
        return items
    }

    /// Returns each part's share of a transaction, in the payment's currency.
    private func weights(
        of transaction: BalanceTransaction,
        _ payment: Payment,
        _ parts: [PaymentCredit],
        _ snapshot: Snapshot
    ) async throws -> [Int64] {
        switch transaction.source {
        case .charge: return parts.map(\.amount)
        case .refundFailure(let found) where found.isUnfunded && found.refund != nil:
            // The next attempt is debited to the same events again.
            fallthrough
        case .refund(let found):
            let shares = try await booked(found, of: payment, snapshot).flatMap(\.shares)
            return parts.map { part in
                shares.filter { $0.event == part.event && $0.purse == part.fund }.reduce(0) { $0 + $1.amount }
            }
        case .dispute:
            // Use the payment's credits, because a dispute's record has no shares once the dispute is won.
            let kept = parts.map { $0.amount - $0.refunded }
            return kept.reduce(0, +) >= abs(transaction.money?.amount ?? 0) ? kept : parts.map(\.amount)
        // The money of a failed refund goes to the payer's wallet.
        case .refundFailure, .payout, .fee, .other: return []
        }
    }

    /// Returns Gala's records of a gateway refund. A refund from the gateway's dashboard can have several.
    private func booked(_ found: GatewayRefund, of payment: Payment, _ snapshot: Snapshot) async throws -> [Refund] {
        if let own = try await refunds.ownRefund(found, in: snapshot) { return [own] }
        let key = RefundKeys.external(of: payment).appending(found.id ?? "")
        let ids = try await snapshot.record(ExternalRefund.self, at: key)?.record.refunds ?? []
        return try await snapshot.refunds(ids.map { ($0, payment.payer) }).map(\.record)
    }

    /// Divides an entry's settled amount by `weights`, and its fee by the parts' amounts. Any amount that the weights
    /// do not explain gets no line.
    private static func lines(
        of entry: BalanceEntry,
        _ parts: [PaymentCredit],
        _ weights: [Int64]
    ) -> [GatewayPayoutLine] {
        guard let money = entry.money, let settled = entry.settled, weights.contains(where: { $0 > 0 }) else {
            return []
        }
        func divide(_ amount: Int64, by weights: [Int64]) -> [Int64] {
            LargestRemainder.divide(abs(amount), by: weights).map { $0 * amount.signum() }
        }
        let unassigned = max(0, weights.reduce(abs(money.amount), -))
        let gross = divide(settled.amount, by: weights + [unassigned])
        let fees = divide(entry.fee, by: parts.map(\.amount))
        return parts.indices.reversed().filter { gross[$0] != 0 || fees[$0] != 0 }.map {
            GatewayPayoutLine(entry, parts[$0], gross: gross[$0], fee: fees[$0])
        }
    }
}
