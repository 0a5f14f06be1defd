import DomainCore
import DomainLedger
import KVStore

/// The part of a wallet that cards could not take as refunds, and that the platform therefore owes by bank transfer.
/// Amounts are in minor units.
///
/// All the money of a guest user is owed. The wallet of an account also holds top-ups, which must never leave by bank
/// transfer, because that would cash a stolen card. The owed part is therefore found by replaying the wallet's entries:
///
/// - A redirected refund adds to it, and an admin's repayment lowers it.
/// - A chargeback or a dashboard refund of the same payment lowers it, and their return restores it.
/// - The failed refund of a top-up is not owed as far as a chargeback has already repaid that top-up.
/// - Any other debit uses the wallet's other money first. Owed money that the user has spent is no longer owed,
///   but what the chargeback of another payment has taken is owed again if the bank returns it.
struct OwedRefunds {
    private struct Share {
        let payment: PaymentID
        var owed: Int64 = 0
        /// The owed money that the gateway has returned to the payer in another way.
        var reclaimed: Int64 = 0
    }

    /// Owed money that the chargeback of another payment has taken from the wallet.
    private struct SetOff {
        /// The id of the payment that was charged back.
        let reference: UInt64
        /// The index of the share from which the money was taken.
        let share: Int
        var amount: Int64
    }

    private let payer: UserID
    private let currency: Currency
    /// The gateway's ids of the refunded payments.
    let intents: [String]
    private(set) var total: Int64 = 0
    /// The most that an admin may have sent and not yet recorded: the highest total since the last repayment, or what
    /// that repayment has left of the earlier one, as far as it is still owed or the gateway has taken it.
    private(set) var maxRepayment: Int64 = 0
    /// One share for each payment, oldest first. A guest has none: see `liability(for:)`.
    private var shares: [Share] = []
    private var setOffs: [SetOff] = []

    init(to payer: UserID, _ currency: Currency, in view: some RecordView) async throws(TransactionError) {
        self.payer = payer
        self.currency = currency
        let refunds = try await view.allRecords(Refund.self, under: RefundKeys.refunds(to: payer)).map(\.record)
            .filter { $0.money.currency == currency }
        let redirected = refunds.filter(\.isRedirected)
        intents = Set(redirected.compactMap(\.intent)).sorted()
        let balance = max(0, try await view.balance(of: .wallet(payer), currency))
        if payer.isGuest {
            total = balance
            maxRepayment = balance
        } else if !redirected.isEmpty {
            let entries = try await view.allRecords(LedgerEntry.self, under: LedgerKeys.entries(of: .wallet(payer)))
                .filter { $0.record.money.currency == currency }
            // Within one commit, credits come first, so that they can cover its debits.
            let ordered = entries.sorted { Self.order(of: $0) < Self.order(of: $1) }
            replay(ordered.map(\.record), refunds)
            // A pending transfer has no entry yet.
            limit(to: balance)
        }
    }

    func amount(for payment: PaymentID) -> Int64 { shares.first { $0.payment == payment }?.owed ?? 0 }

    /// Returns the amount that was owed until open disputes returned it to the payer. It is owed again if they are won,
    /// unless an admin records that they had already sent it.
    func disputed(in view: some RecordView) async throws(TransactionError) -> Int64 {
        let payments = try await view.openlyDisputedPayments(of: payer).filter { $0.money.currency == currency }
        if payer.isGuest {
            return payments.reduce(0) {
                $0 + min($1.disputed, $1.reclaimed - ($1.repayment.writtenOff ?? $1.reclaimed))
            }
        }
        let ids = Set(payments.map(\.id.rawValue))
        let reclaimed = shares.filter { ids.contains($0.payment.rawValue) }.reduce(0) { $0 + $1.reclaimed }
        let setOff = setOffs.filter { ids.contains($0.reference) }.reduce(0) { $0 + $1.amount }
        return min(maxRepayment - total, reclaimed + setOff)
    }

    private static func order(of entry: Stored<LedgerEntry>) -> (Timestamp, Int64) {
        (entry.record.postedAt ?? entry.version, -entry.record.money.amount)
    }

    private mutating func replay(_ entries: [LedgerEntry], _ refunds: [Refund]) {
        let byID = Dictionary(uniqueKeysWithValues: refunds.map { ($0.id.rawValue, $0) })
        var balance: Int64 = 0
        // The chargebacks of the payments that have no share yet.
        var chargedBack: [UInt64: Int64] = [:]
        for entry in entries {
            let amount = entry.money.amount
            let totalBefore = total
            balance += amount
            let refund = entry.kind == .refund ? byID[entry.reference] : nil
            let reference = refund?.payment?.rawValue ?? entry.reference
            let index = shares.firstIndex { $0.payment.rawValue == reference }
            if entry.kind == .refund, case .platform(.bank, _) = entry.counterpart {
                repay(-amount)
            } else if amount > 0, let refund, refund.isRedirected, let payment = refund.payment {
                if index == nil { shares.append(Share(payment: payment)) }
                let overtaken = refund.purpose.kind == .topUp ? min(amount, max(0, chargedBack[reference] ?? 0)) : 0
                chargedBack[reference]? -= overtaken
                shares[index ?? shares.count - 1].reclaimed += overtaken
                shares[index ?? shares.count - 1].owed += amount - overtaken
                total += amount - overtaken
            } else if let index, case .platform(.gatewayClearing, _) = entry.counterpart {
                let change = max(-shares[index].owed, min(amount, shares[index].reclaimed))
                shares[index].owed += change
                shares[index].reclaimed -= change
                total += change
            } else if entry.kind != .refund, case .platform(.gatewayClearing, _) = entry.counterpart {
                chargedBack[reference, default: 0] -= amount
            }
            if entry.kind == .disputeWon { returnSetOffs(of: reference, upTo: amount - (total - totalBefore)) }
            if entry.kind == .dispute { setOff(against: reference, leaving: max(0, balance)) }
            limit(to: max(0, balance))
            maxRepayment = max(maxRepayment, total)
        }
    }

    /// Lowers the total to the balance that a chargeback has left, and notes from which shares it has taken money.
    private mutating func setOff(against reference: UInt64, leaving balance: Int64) {
        let before = shares
        limit(to: balance)
        for index in shares.indices where shares[index].owed < before[index].owed {
            setOffs.append(SetOff(reference: reference, share: index, amount: before[index].owed - shares[index].owed))
        }
    }

    private mutating func returnSetOffs(of reference: UInt64, upTo amount: Int64) {
        var rest = amount
        for index in setOffs.indices where setOffs[index].reference == reference && rest > 0 {
            let part = min(setOffs[index].amount, rest)
            setOffs[index].amount -= part
            shares[setOffs[index].share].owed += part
            total += part
            rest -= part
        }
    }

    /// Applies a bank transfer. What it has paid beyond the total is not owed again if a chargeback is returned.
    private mutating func repay(_ amount: Int64) {
        var excess = max(0, amount - total)
        limit(to: max(0, total - amount))
        for index in shares.indices {
            let part = min(shares[index].reclaimed, excess)
            shares[index].reclaimed -= part
            excess -= part
        }
        for index in setOffs.indices {
            let part = min(setOffs[index].amount, excess)
            setOffs[index].amount -= part
            excess -= part
        }
        let taken = shares.reduce(0) { $0 + $1.reclaimed } + setOffs.reduce(0) { $0 + $1.amount }
        maxRepayment = min(max(0, maxRepayment - amount), total + taken)
    }

    /// Lowers the total to an amount, taking from the oldest payments first.
    private mutating func limit(to amount: Int64) {
        for index in shares.indices where total > amount {
            let part = min(shares[index].owed, total - amount)
            shares[index].owed -= part
            total -= part
        }
    }
}
