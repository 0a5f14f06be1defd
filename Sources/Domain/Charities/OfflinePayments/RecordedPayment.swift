import DomainCalendar
package import DomainCore
package import DomainDonors
package import DomainTickets
import KVStore

/// An offline payment with its purpose and its deposit.
package struct RecordedPayment: Sendable {
    package enum Purpose: Hashable, Sendable {
        /// A gift, which may pay a promise.
        case gift(OfflineGift)
        case sale(OfflineSale)
    }

    /// A movement as the treasurer sees it.
    package struct Movement: Hashable, Sendable {
        package enum Kind: String, Sendable, CaseIterable { case received, deposited, refunded, bounced }

        package let kind: Kind
        package let date: CalendarDate
        /// The amount, which is always positive.
        package let money: Money
        package let debit: BookAccount
        package let credit: BookAccount
    }

    package let id: UInt64
    package let organization: OrganizationID
    package let event: EventID
    package let purpose: Purpose
    package let payment: OfflinePayment
    /// The order that a sale pays. Nil for a gift.
    package let order: Reservation?
    /// Whether staff have accepted this payment as settling its order, which has changed the order's price.
    package let isFinal: Bool
    /// The payment's deposit. A removed payment stays in its deposit, with an amount of 0.
    package let deposit: Deposit?
    /// A number that changes with every write of the payment's record.
    package let version: UInt64

    package var gift: OfflineGift? { if case .gift(let gift) = purpose { gift } else { nil } }

    package var isDeposited: Bool { deposit != nil && payment.inHand > 0 }

    /// The movements of the money, oldest first.
    package var movements: [Movement] {
        let income: BookAccount = gift == nil ? .tickets : .gifts
        let currency: Currency = payment.money.currency
        var all = payment.movements.map { movement -> Movement in
            let date = movement.date
            let money = Money(abs(movement.amount), currency)
            let asset = BookAccount(movement.account)
            switch movement.kind {
            case .received: return Movement(kind: .received, date: date, money: money, debit: asset, credit: income)
            case .refunded: return Movement(kind: .refunded, date: date, money: money, debit: .refunds, credit: asset)
            case .bounced:
                let source = isDeposited || gift?.isHistory == true ? BookAccount(payment.method.finalAccount) : asset
                return Movement(kind: .bounced, date: date, money: money, debit: income, credit: source)
            }
        }
        if let date = deposit?.date, isDeposited {
            let money = Money(payment.inHand, currency)
            all.insert(Movement(kind: .deposited, date: date, money: money, debit: .bank, credit: .undeposited), at: 1)
        }
        return all.sorted { $0.date < $1.date }
    }

    /// Whether the books lack the payment's refunds. Voiding a gift below feature level 6 took its refunds out of the
    /// books, and any correction books them again.
    var lacksRefundsInBooks: Bool {
        gift?.payment.status == .removed && payment.bouncedOn != nil && payment.refunded > 0
    }

    /// The movements that are in the books. See ``OfflineGift/historyBefore``.
    var bookedMovements: [Movement] {
        if lacksRefundsInBooks { return movements.filter { $0.kind != .refunded } }
        guard let gift, gift.isHistory else { return movements }
        return movements.filter { gift.isBooked(on: $0.date) && $0.credit != .undeposited }
    }

    /// - Parameter id: The id of an offline gift or an offline sale.
    /// - Throws: ``DomainError`` `not-found`.
    init(_ id: UInt64, of organization: OrganizationID, in view: some RecordView) async throws {
        self.id = id
        self.organization = organization
        var payment: OfflinePayment
        if let found = try await view.record(OfflineGift.self, at: OfflineGift.key(.init(id), of: organization)) {
            purpose = .gift(found.record)
            event = found.record.event
            version = found.version.rawValue
            payment = found.record.payment
            order = nil
            isFinal = false
        } else {
            guard let found = try await view.record(OfflineSale.self, at: OfflineSale.key(.init(id), of: organization)),
                let order = try await view.reservation(found.record.order, of: found.record.holder)
            else { throw DomainError.notFound }
            purpose = .sale(found.record)
            event = found.record.event
            version = found.version.rawValue
            payment = found.record.payment
            self.order = order
            isFinal = try await view.offlinePayments(of: order, organization)
                .contains { $0.id.rawValue == id && $0.agreedPrice != nil }
        }
        deposit = try await view.deposit(holding: OfflineGiftID(id), of: organization)
        // Only the deposit has the day of a bounce that was stored below feature level 6.
        if payment.status == .removed, let day = deposit?.items.first(where: { $0.gift.rawValue == id })?.returnedOn {
            payment.status = .bounced(on: day)
        }
        self.payment = payment
    }
}

/// A payment before and after a change. A preview shows it without saving the change.
package struct PaymentEffect: Sendable {
    /// The change of one account on one day of the books.
    package struct Difference: Sendable {
        package let account: BookAccount
        package let bookedOn: CalendarDate
        /// In minor units. Debits are positive.
        package let amount: Int64
    }

    package let before: RecordedPayment
    package let after: RecordedPayment
    /// The new payment, if the change moves the money to or from an order.
    package let replacement: RecordedPayment?
    /// The last closed day of the books, or nil if no month is closed. Changes up to it are booked on the next day.
    package let lastClosed: CalendarDate?

    /// The changes to the books, sorted by day and account.
    package var differences: [Difference] {
        let firstOpen = lastClosed?.adding(days: 1) ?? CalendarDate(daysSince1970: 0)
        var sums: [CalendarDate: [BookAccount: Int64]] = [:]
        func add(_ payment: RecordedPayment?, sign: Int64) {
            for movement in payment?.bookedMovements ?? [] {
                let day = max(movement.date, firstOpen)
                sums[day, default: [:]][movement.debit, default: 0] += sign * movement.money.amount
                sums[day, default: [:]][movement.credit, default: 0] -= sign * movement.money.amount
            }
        }
        add(before, sign: -1)
        add(after, sign: 1)
        add(replacement, sign: 1)
        return sums.keys.sorted().flatMap { day in
            BookAccount.allCases.map { Difference(account: $0, bookedOn: day, amount: sums[day]?[$0] ?? 0) }
        }.filter { $0.amount != 0 }
    }
}
