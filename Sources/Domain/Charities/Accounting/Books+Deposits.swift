import DomainAccounts
import DomainCalendar
package import DomainCore
package import DomainDonors
import DomainPayments
package import DomainTickets
import KVStore

/// Deposits of cheques and cash at the bank, for the organization's managers and owners. The admin role gives no
/// access.
extension Books {
    /// Returns a page of the deposits, the most recently recorded first.
    package func deposits(_ page: PageRequest) async throws -> Page<Deposit> {
        try await snapshot().records(Deposit.self, under: BookKeys.deposits(of: organization), page).map(\.record)
    }

    package func deposit(_ id: DepositID) async throws -> Deposit { try await deposit(id, in: snapshot()) }

    /// Returns a deposit's gifts, without those of an import that was undone.
    package func gifts(in deposit: Deposit) async throws -> [ReceivedGift] {
        let snapshot = try await snapshot()
        let gifts: [OfflineGift?] = try await snapshot.optionalRecords(
            at: deposit.items.map { OfflineGift.key($0.gift, of: organization) }
        )
        return try await GiftReader(of: organization, in: snapshot, details: .donor).gifts(of: gifts.compactMap(\.self))
    }

    /// Returns a page of the gifts by cheque or cash that are neither in a deposit nor history, latest first.
    package func undepositedGifts(_ page: PageRequest) async throws -> Page<ReceivedGift> {
        try await undepositedGifts(page, examining: .max)
    }

    /// Returns all gifts by cheque or cash that are neither in a deposit nor history, latest first.
    package func undepositedGifts() async throws -> [ReceivedGift] {
        let snapshot = try await snapshot()
        let found = try await UndepositedItems(of: organization, in: snapshot).gifts()
        return try await GiftReader(of: organization, in: snapshot, details: .donor).gifts(of: found)
    }

    /// - Parameter examining: After about this many offline gifts the page ends, even if it is short or empty.
    package func undepositedGifts(_ page: PageRequest, examining: Int) async throws -> Page<ReceivedGift> {
        let snapshot = try await snapshot()
        let found = try await UndepositedItems(of: organization, in: snapshot).gifts(page, examining: examining)
        let gifts = try await GiftReader(of: organization, in: snapshot, details: .donor).gifts(of: found.items)
        return Page(items: gifts, places: found.places, next: found.next)
    }

    /// Returns the cheques and cash from before the first day of the books, if a deposit may still hold them.
    package func depositableHistory() async throws -> [ReceivedGift] {
        let snapshot = try await snapshot()
        guard let firstDay = try await snapshot.firstDayOfBooks(of: organization) else { return [] }
        var filter = ReceivedGiftFilter()
        filter.source = .offline
        filter.from = CalendarDate(daysSince1970: max(0, firstDay.daysSince1970 - Deposit.maxDaysOfHistory))
        filter.to = firstDay.adding(days: -1)
        let reader = try await GiftReader(of: organization, in: snapshot, details: .donor)
        return try await reader.all(filter).collect {
            guard let gift = $0.offline, gift.isHistory, !gift.isVoid else { return false }
            return Deposit.mayHold(gift.payment, olderThan: firstDay)
        }
    }

    /// Returns the cheques and cash for tickets that are not in a deposit, latest first, with their payers' names.
    package func undepositedSales() async throws -> [(sale: OfflineSale, name: String?)] {
        let snapshot = try await snapshot()
        return try await snapshot.named(UndepositedItems(of: organization, in: snapshot).sales())
    }

    /// Returns the bounced cheques that are not in a deposit, but could have been in a deposit made on `day`.
    package func bouncedCheques(
        inHandOn day: CalendarDate
    ) async throws -> (gifts: [ReceivedGift], sales: [(sale: OfflineSale, name: String?)]) {
        let snapshot = try await snapshot()
        let found = try await UndepositedItems(of: organization, in: snapshot).bounced(since: day)
        let reader = try await GiftReader(of: organization, in: snapshot, details: .donor)
        return try await (reader.gifts(of: found.gifts), snapshot.named(found.sales))
    }

    package func sales(in deposit: Deposit) async throws -> [(sale: OfflineSale, name: String?)] {
        let snapshot = try await snapshot()
        let keys = deposit.items.filter(\.isSale).map {
            OfflineSale.key(ReservationID($0.gift.rawValue), of: organization)
        }
        let sales: [Stored<OfflineSale>] = try await snapshot.records(at: keys)
        return try await snapshot.named(sales.map(\.record))
    }

    /// Records a deposit. If it has a gift from the year before the first day of the books, that gift enters the books
    /// too.
    ///
    /// - Throws: `invalid` or `already-deposited`.
    package func record(
        _ draft: Deposit.Draft,
        offlineGifts: OfflineGifts,
        once key: RequestKey?,
        answer: (Deposit) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let id = try await services.ids.mint(DepositID.self)
        return try await Requests(services).run(key, .init(.organizationChange, organization)) { txn in
            answer(try await record(draft, as: id, offlineGifts: offlineGifts, in: txn))
        }
    }

    func record(
        _ draft: Deposit.Draft,
        as id: DepositID,
        offlineGifts: OfflineGifts,
        in txn: Transaction
    ) async throws -> Deposit {
        try await authorizeChange(in: txn)
        let gifts = try await gifts(of: draft, replacing: nil, in: txn)
        try await admit(gifts, on: draft.date, offlineGifts, in: txn)
        let deposit = Deposit(id, draft, of: gifts, for: organization)
        try await save(deposit, replacing: nil, ActivityAction("deposit-recorded", "recorded a deposit"), in: txn)
        return deposit
    }

    /// Replaces a deposit's day, reference and gifts. A cheque that has bounced since can stay in the deposit.
    /// Idempotent.
    ///
    /// - Throws: `invalid`, `already-deposited`, or `illegal-transition` if it is cancelled.
    package func correct(_ id: DepositID, to draft: Deposit.Draft, offlineGifts: OfflineGifts) async throws -> Deposit {
        try await services.database.transact { txn in
            try await authorizeChange(in: txn)
            let old = try await deposit(id, in: txn)
            if old.isCancelled { throw DomainError(.conflict, "illegal-transition", "The deposit is cancelled.") }
            if draft.date < old.date, let firstDay = try await txn.firstDayOfBooks(of: organization),
                draft.date < firstDay
            {
                throw DomainError.invalid("/date", "out-of-range", "must not be before the first day of the books")
            }
            let gifts = try await gifts(of: draft, replacing: old, in: txn)
            try await admit(gifts, on: draft.date, offlineGifts, in: txn)
            var deposit = old
            deposit.date = draft.date
            deposit.reference = draft.reference
            // Keep the items with an amount of 0. Each is a removed payment, which returns to the deposit if it is
            // restored.
            for item in old.items where item.amount > 0 && !draft.gifts.contains(item.gift) { deposit.remove(item) }
            for gift in gifts {
                if old.holds(gift.id) { deposit.follow(gift.payment, of: gift.id) } else { deposit.add(gift) }
            }
            if deposit == old { return old }
            try await save(deposit, replacing: old, ActivityAction("deposit-corrected", "corrected a deposit"), in: txn)
            return deposit
        }.value
    }

    /// Takes a deposit out of the books, so that its gifts can be deposited again. Idempotent.
    package func cancel(_ id: DepositID) async throws -> Deposit {
        try await services.database.transact { txn in
            try await authorizeChange(in: txn)
            let old = try await deposit(id, in: txn)
            if old.isCancelled { return old }
            var deposit = old
            deposit.isCancelled = true
            try await save(deposit, replacing: old, ActivityAction("deposit-cancelled", "cancelled a deposit"), in: txn)
            return deposit
        }.value
    }

    private func deposit(_ id: DepositID, in view: some RecordView) async throws -> Deposit {
        guard let found = try await view.record(Deposit.self, at: BookKeys.deposit(id, of: organization)) else {
            throw DomainError.notFound
        }
        return found.record
    }

    /// Returns the payment of the offline gift or the offline sale with this id, or nil if there is neither.
    private func depositable(_ id: OfflineGiftID, in txn: Transaction) async throws -> Deposit.Undeposited? {
        if let gift = try await txn.record(OfflineGift.self, at: OfflineGift.key(id, of: organization))?.record {
            return .init(id: id, payment: gift.payment, isSale: false, historyBefore: gift.historyBefore)
        }
        let key = OfflineSale.key(ReservationID(id.rawValue), of: organization)
        guard let sale = try await txn.record(OfflineSale.self, at: key)?.record else { return nil }
        return .init(id: id, payment: sale.payment, isSale: true)
    }

    /// Checks a deposit's day, and brings its gifts from before the first day into the books.
    private func admit(
        _ gifts: [Deposit.Undeposited],
        on day: CalendarDate,
        _ offlineGifts: OfflineGifts,
        in txn: Transaction
    ) async throws {
        let today = try await txn.bookZone(of: organization).date(at: txn.now())
        // Without a time zone in the profile, it may be tomorrow where the organization is.
        guard gifts.allSatisfy({ $0.payment.date <= day }), day <= today.adding(days: 1) else {
            throw DomainError.invalid("/date", "out-of-range", "must be a day from the latest gift to today")
        }
        let history = gifts.filter { $0.historyBefore != nil }.map(\.id)
        guard history.count <= Deposit.maxHistoryGifts else {
            let rule = "must have at most \(Deposit.maxHistoryGifts) from before the first day of the books"
            throw DomainError.invalid("/giftIds", "out-of-range", rule)
        }
        if !history.isEmpty { try await offlineGifts.applyFirstDay(nil, to: history, of: organization, in: txn) }
    }

    private func gifts(
        of draft: Deposit.Draft,
        replacing old: Deposit?,
        in txn: Transaction
    ) async throws -> [Deposit.Undeposited] {
        guard Deposit.giftCounts.contains(draft.gifts.count), Set(draft.gifts).count == draft.gifts.count else {
            throw DomainError.invalid(
                "/giftIds",
                "out-of-range",
                "must be 1 to \(Deposit.giftCounts.upperBound) different gifts"
            )
        }
        var gifts: [Deposit.Undeposited] = []
        for (index, id) in draft.gifts.enumerated() {
            let found = try await depositable(id, in: txn)
            let isKept = old?.holds(id) == true
            if isKept, let bounced = found?.payment.bouncedOn, bounced < draft.date {
                throw DomainError.invalid(
                    "/date",
                    "out-of-range",
                    "must not be after \(bounced), when one of its cheques bounced"
                )
            }
            // Below feature level 6, a removed payment was booked as a bounce. Its item stays as it is.
            if isKept, found == nil || found?.payment.status == .removed { continue }
            guard let gift = found, gift.isInHand(on: draft.date) else {
                throw DomainError.invalid(
                    "/giftIds/\(index)",
                    "unknown-gift",
                    "must be the organization's cheque or cash, and in hand on that day"
                )
            }
            guard gift.payment.money.currency == (old?.total ?? (gifts.first ?? gift).payment.money).currency else {
                throw DomainError.invalid(
                    "/giftIds/\(index)",
                    "currency-mismatch",
                    "must have the same currency as the others"
                )
            }
            if !isKept, try await txn.get(BookKeys.deposit(holding: id, of: organization).bytes) != nil {
                throw DomainError(.conflict, "already-deposited", "Gift \(id) is in another deposit.")
            }
            gifts.append(gift)
        }
        return gifts
    }

    private func save(
        _ deposit: Deposit,
        replacing old: Deposit?,
        _ action: ActivityAction,
        in txn: Transaction
    ) async throws {
        try await Bookkeeper(of: organization, in: txn).save(deposit, replacing: old)
        try await services.recordActivity(
            action,
            by: user,
            for: organization,
            subject: deposit.id.rawValue,
            amount: deposit.total,
            in: txn
        )
    }
}

extension Snapshot {
    fileprivate func named(_ sales: [OfflineSale]) async throws -> [(sale: OfflineSale, name: String?)] {
        let orders = try await reservations(withIDs: sales.map { (id: $0.order, holder: $0.holder) })
        return zip(sales, orders).map { (sale: $0, name: $1?.company ?? $1?.statedName) }
    }
}
