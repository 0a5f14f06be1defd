import DomainCalendar
package import DomainCore
import DomainDonations
import DomainDonors
package import DomainImports
import DomainLedger
import DomainPayments
import DomainTickets
package import KVStore

/// Serves the reconciliation of bank statements. It offers the money that a bank line may match, and records or
/// reverses the deposit, bounce, refund or Gift Aid payment that staff have chosen for a line.
extension CharitiesCapability: BankAccountKeeper {
    package static func bankMoney(
        matching query: MoneyQuery,
        through end: CalendarDate,
        amounts: Set<Int64>,
        in snapshot: Snapshot
    ) async throws -> [MoneyItem] {
        let days = query.since.daysSince1970...end.daysSince1970
        var bookings: [UInt64: [BookLine]] = [:]
        // Scan beyond the last day, because a late entry is booked after its own day.
        try await OfflineLines(of: query.organization, in: snapshot).scan(
            days.lowerBound...Int(Int32.max),
            []
        ) {
            if days.contains($0.line.date.daysSince1970) { bookings[$0.position[2], default: []].append($0.line) }
        }
        let zone = try await snapshot.bookZone(of: query.organization)
        var items = try await gifts(on: days, orIn: bookings, amounts: amounts, query, snapshot)
        items += gatewayPayouts(in: bookings)
        items += try await platformPayouts(query, zone, snapshot)
        items += try await snapshot.giftAidClaims(of: query.organization).filter { !$0.isWithdrawn }.map { claim in
            let money = Money(claim.paid ?? claim.due, GiftAidChoice.currency)
            let date = claim.paidOn ?? zone.date(at: claim.createdAt)
            var item = MoneyItem(MoneyReference(.claim, claim.id.rawValue), money, on: date, names: ["HMRC"])
            item.isDue = claim.paidOn == nil
            return item
        }
        return try await items
            + snapshot.ordersWithLinks(at: query.events).map {
                let id = MoneyReference(.invoice, $0.id.rawValue, event: $0.event, holder: $0.holder)
                return MoneyItem(id, $0.price, on: zone.date(at: $0.made), names: [$0.company, $0.statedName])
            }
    }

    /// - Parameter bookings: The lines of these days by subject. They identify older gifts that were refunded or
    ///   bounced on these days.
    private static func gifts(
        on days: ClosedRange<Int>,
        orIn bookings: [UInt64: [BookLine]],
        amounts: Set<Int64>,
        _ query: MoneyQuery,
        _ snapshot: Snapshot
    ) async throws -> [MoneyItem] {
        let organization = query.organization
        let ids = bookings.filter { $0.value.contains { $0.kind == .gift || $0.kind == .refund } }.keys.sorted()
        let booked: [OfflineGift?] = try await snapshot.optionalRecords(
            at: ids.map { OfflineGift.key(OfflineGiftID($0), of: organization) }
        )
        var gifts = booked.compactMap(\.self).filter { !days.contains($0.date.daysSince1970) }
        try await snapshot.forEachOfflineGift(to: query.events, of: organization, days: days) { page in
            gifts += page.filter { gift in
                switch gift.method.account {
                case .bank: true
                // Skip cheques and cash from before the first day of the books, which never had them in hand.
                case .hand: !gift.isHistory
                case .elsewhere: gift.payment.movements.contains { amounts.contains($0.amount) }
                }
            }
        }
        return try await GiftReader(of: organization, in: snapshot, details: .donor).gifts(of: gifts).map {
            MoneyItem($0)
        }
    }

    /// Returns the gateway's payouts, including the payouts to associates and their repayments.
    private static func gatewayPayouts(in bookings: [UInt64: [BookLine]]) -> [MoneyItem] {
        bookings.sorted { $0.key < $1.key }.compactMap { id, lines in
            // A payout without the gateway's id only corrects the books.
            let moved = lines.filter {
                $0.kind == .payout && $0.gatewayID != nil || $0.kind == .helperPayout || $0.kind == .repayment
            }
            guard let first = moved.first else { return nil }
            return MoneyItem(
                MoneyReference(.payout, id),
                Money(moved.reduce(0) { $0 - $1.money.amount }, first.money.currency),
                on: first.date,
                names: [first.kind == .payout ? "Stripe" : nil],
                reference: first.reference ?? first.gatewayID
            )
        }
    }

    /// Returns the platform's payouts to the organization. It omits each payout that has a booking, because the
    /// gateway's payouts have replaced it.
    private static func platformPayouts(
        _ query: MoneyQuery,
        _ zone: NamedTimeZone,
        _ snapshot: Snapshot
    ) async throws -> [MoneyItem] {
        let paid = try await ListCursor { try await snapshot.payouts(of: query.events, $0) }
            .collect { $0.status == .paid }
        let bookings = try await snapshot.entries(
            at: paid.map { BookKeys.booking($0.transfers[0].rawValue, of: query.organization) }
        )
        let own = zip(paid, bookings).filter { $1 == nil }.map(\.0)
        return zip(own, try await snapshot.transfers(own.map { $0.transfers[0] })).map { payout, transfer in
            let id = MoneyReference(.payout, payout.id.rawValue)
            let date = zone.date(at: transfer.version.instant)
            return MoneyItem(id, payout.money, on: date, reference: payout.bankReference)
        }
    }

    package static func firstDayOfLatePayments(
        bookedOn day: CalendarDate,
        of organization: OrganizationID,
        in snapshot: Snapshot
    ) async throws -> CalendarDate {
        var first = day
        try await OfflineLines(of: organization, in: snapshot).scan(day.daysSince1970...day.daysSince1970, []) {
            let isPayment = [.gift, .tickets].contains($0.line.kind) && $0.line.money.amount > 0
            if isPayment { first = min(first, $0.line.date) }
        }
        return first
    }

    // MARK: Booking

    package static func deposit(
        _ items: [MoneyReference],
        _ clerk: BankClerk,
        in txn: Transaction
    ) async throws -> MoneyReference {
        let id = try await clerk.services.ids.mint(DepositID.self)
        let draft = Deposit.Draft(date: clerk.date, reference: nil, gifts: items.map { OfflineGiftID($0.id) })
        _ = try await Books(of: clerk.organization, for: clerk.user, clerk.services).record(
            draft,
            as: id,
            offlineGifts: clerk.gifts,
            in: txn
        )
        return MoneyReference(.deposit, id.rawValue)
    }

    /// Records HMRC's payment of a claim (the action `pay`), a bounce, or a refund. A refund's part has a negative
    /// amount.
    package static func book(_ part: LinePart, _ clerk: BankClerk, in txn: Transaction) async throws {
        guard let id = part.target?.id else { return }
        let organization = clerk.organization
        let repeated = PaymentChange.conflict("This has been recorded meanwhile. Choose again.")
        if part.action == .pay {
            guard try await txn.giftAidSchedule(GiftAidClaimID(id), of: organization).claim.paidOn == nil else {
                throw repeated
            }
            _ = try await GiftAid(of: organization, for: clerk.user, clerk.services)
                .setPaid(GiftAidClaimID(id), on: clerk.date, amount: part.amount, in: txn)
            return
        }
        let change: PaymentChange =
            part.action == .bounce ? .bounce(on: clerk.date) : .refund(.init(-part.amount, on: clerk.date))
        let effect = try await clerk.payments.apply(
            change,
            to: .init(OfflineGiftID(id), of: organization),
            by: clerk.user,
            in: txn
        )
        if effect.before.payment.isVoid { throw repeated }
    }

    // MARK: Reversing

    package static func reverse(
        _ movement: MoneyRemoval.Movement,
        _ clerk: BankClerk,
        in txn: Transaction
    ) async throws -> Bool {
        switch try await PartReversal(movement, of: clerk.organization, in: txn) {
        case .changed: return false
        case .nothingLeft: break
        case .deposit(let old):
            var deposit = old
            deposit.isCancelled = true
            try await Bookkeeper(of: clerk.organization, in: txn).save(deposit, replacing: old)
        case .claimPayment(let old):
            var new = old
            new.claim.paidOn = nil
            new.claim.paid = nil
            try await txn.save(new, replacing: old)
            try await txn.book(new)
        case .returnedMoney(let old, let restored):
            try await clerk.payments.save(restored, .init(), replacing: old, by: clerk.user, in: txn)
        }
        return true
    }
}

extension BankClerk {
    fileprivate var payments: OfflinePayments { OfflinePayments(services: services, gifts: gifts, orders: orders) }
}
