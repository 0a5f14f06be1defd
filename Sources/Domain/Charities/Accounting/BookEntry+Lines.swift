import DomainCore
import DomainDonors
import DomainLedger
import DomainPayments
import KVStore

extension BookEntry {
    init(_ kind: Kind, _ line: BookLine, origin: Origin) {
        self.init(kind, line.money, date: line.date, bookedOn: line.bookedOn, origin: origin)
        asset = Asset(line.asset)
        event = line.event
        subject = line.subject
        method = line.method
        reference = line.reference
        recordedAt = line.correctedAt
        if line.kind == .gift || line.kind == .tickets || line.kind == .refund {
            fund = line.isSale ? .sales : .gifts
        }
    }

    /// Returns this entry and, if its line's counter-account is an asset too, the opposite entry of that asset.
    func withCounterpart(in account: BookAccount) -> [BookEntry] {
        guard let other = Asset(account) else { return [self] }
        var opposite = self
        opposite.asset = other
        opposite.money = Money(-money.amount, money.currency)
        return [self, opposite]
    }
}

extension Booking {
    /// See ``BookEntry/isOfRebookedSale``.
    var isRebookedSale: Bool { lines.contains { $0.kind == .tickets && $0.asset != .online && $0.bookedOn != $0.date } }

    /// Returns the entries that are booked on a day since 1970.
    func entries(on day: Int, storedAt time: Instant) -> [BookEntry] {
        let receipt = lines.firstIndex { $0.kind == .gift || $0.kind == .tickets }
        return lines.indices.filter { lines[$0].bookedOn.daysSince1970 == day }.flatMap { index in
            let line = lines[index]
            var entry = BookEntry(BookEntry.Kind(line.kind), line, origin: .booking)
            guard line.kind == .gift || line.kind == .tickets else {
                return entry.withCounterpart(in: line.kind.account)
            }
            entry.isOfRebookedSale = isRebookedSale
            if line.asset == .online {
                entry.kind = .accrual
                entry.recordedAt = time
                entry.isOfRebookedSale = line.kind == .tickets && line.bookedOn != line.date
            } else if index != receipt || line.money.amount < 0 {
                entry.kind = .correction
                // A payment that has moved from a closed month to an open day was recorded with its reversal.
                if line.correctedAt == nil, line.money.amount > 0 {
                    entry.recordedAt = lines.last { $0.kind == line.kind && $0.correctedAt != nil }?.correctedAt
                }
            }
            return [entry]
        }
    }
}

extension OfflineGift {
    /// Returns the part of a gift of history that its lines in the books lack. The entries have the gift's day.
    func historyEntries(beside lines: [BookLine]) -> [BookEntry] {
        var paid = isVoid ? 0 : money.amount
        var returned = payment.status == .removed ? 0 : -refunded
        for line in lines where line.kind == .gift { paid -= line.money.amount }
        for line in lines where line.kind == .refund { returned -= line.money.amount }
        let changes: [(BookEntry.Kind, Int64)] = [(paid > 0 ? .gift : .correction, paid), (.refund, returned)]
        return changes.filter { $0.1 != 0 }.map { kind, amount in
            let change = Money(amount, money.currency)
            var entry = BookEntry(kind, change, date: date, bookedOn: date, origin: .offlineGift(self))
            entry.event = event
            entry.fund = .gifts
            entry.subject = id.rawValue
            entry.method = method.name
            entry.reference = reference
            return entry
        }
    }
}

extension BookEntry.Kind {
    init(_ entry: LedgerEntry) {
        let kind = BookLine.Kind(entry.kind, entry.label)
        self = kind == .chargeback && entry.money.amount > 0 ? .chargebackWon : Self(kind)
    }

    init(_ kind: BookLine.Kind) {
        self =
            switch kind {
            case .gift: .gift
            case .tickets: .tickets
            case .refund: .refund
            case .chargeback: .chargeback
            case .fee: .fee
            case .payout, .helperPayout: .payout
            case .deposit: .deposit
            case .repayment, .walletRepayment: .repayment
            case .adjustment, .history, .unassigned: .adjustment
            case .giftAid, .giftAidPayment: .giftAid
            case .otherIncome: .otherIncome
            case .conversion: .conversion
            case .order, .orderRefund, .orderChargeback, .tax, .commission, .discount: .order
            }
    }
}

extension BookEntry.Asset {
    /// Fails for an account of income or expenses.
    init?(_ account: BookAccount) {
        switch account {
        case .online: self = .online
        case .undeposited: self = .undeposited
        case .bank: self = .bank
        case .elsewhere: self = .elsewhere
        case .receivable: self = .receivable
        case .helpers: self = .helpers
        default: return nil
        }
    }
}
