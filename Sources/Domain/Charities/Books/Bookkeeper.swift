internal import DomainAccounts
internal import DomainCalendar
internal import DomainCore
internal import DomainDonors
internal import DomainTickets
internal import KVStore

/// Books everything outside the ledger in the transaction that changes it, so that no closed month changes.
final class Bookkeeper {
    private let organization: OrganizationID
    private let txn: Transaction
    let lastClosed: CalendarDate?
    /// The change of the bookings' sums, which is written once for all of them.
    private var sums = DailySums()

    init(of organization: OrganizationID, in txn: Transaction) async throws {
        self.organization = organization
        self.txn = txn
        // Read at every feature level, because a node learns of a new one late.
        lastClosed = try await txn.lastClosedDay(of: organization)
        if txn.level >= .closedMonths { try txn.add(1, to: BookKeys.revision(of: organization).bytes) }
    }

    static func book(_ change: DonorBookChange, in txn: Transaction) async throws {
        let changed = change.offlineGifts.filter { $0.old?.bookLines ?? [] != $0.new?.bookLines ?? [] }
        if changed.isEmpty { return }
        let keeper = try await Bookkeeper(of: change.organization, in: txn)
        for (old, new) in changed { try await keeper.book(new, replacing: old) }
        try await keeper.writeSums()
    }

    func save(_ deposit: Deposit, replacing old: Deposit?) async throws {
        try await book(deposit, replacing: old)
        try await writeSums()
    }

    private func book(_ deposit: Deposit, replacing old: Deposit?) async throws {
        try await txn.save(deposit, replacing: old)
        try await correct(deposit.id, to: deposit.bookLines)
    }

    /// A sale always has a booking.
    func book(_ sale: OfflineSale) async throws {
        var lines = sale.bookLines
        if sale.isVoid, let day = try await setReturned(true, OfflineGiftID(sale.id.rawValue)) {
            lines = [sale.receiptLine, sale.receiptLine.reversed(on: day)]
        }
        try await book(lines, as: sale.id)
    }

    /// Replaces the lines of a subject that is no gift.
    func book(_ lines: [BookLine], as id: some Identifier) async throws {
        try await correct(id, to: lines)
        try await writeSums()
    }

    private func book(_ new: OfflineGift?, replacing old: OfflineGift?) async throws {
        guard let gift = new ?? old else { return }
        let before = old?.bookLines ?? []
        var after = new?.bookLines ?? []
        if after.isEmpty, gift.asset == .undeposited, let day = try await setReturned(true, gift.id) {
            after = before + before.map { $0.reversed(on: max(day, $0.date)) }
        } else if old?.isVoid == true, gift.isDepositable {
            _ = try await setReturned(false, gift.id)
        }
        let isClosed = lastClosed.map { gift.date <= $0 } ?? false
        // A gift whose refunds were taken back has a booking too, so only a new gift is known to have none.
        let isPlain = after.count <= 1 && after.first?.kind != .refund
        if !isClosed, isPlain, try await old == nil ? true : stored(gift.id) == nil { return }
        try await correct(
            gift.id,
            to: after,
            derived: (before, new?.bookLines ?? []),
            historyBefore: gift.historyBefore
        )
    }

    /// A deposited gift that is voided has been at the bank, like a cheque that bounces. Undoing an import can take
    /// that back.
    ///
    /// - Returns: The day on which it leaves the bank again, or nil if it is in no deposit.
    private func setReturned(_ isReturned: Bool, _ gift: OfflineGiftID) async throws -> CalendarDate? {
        guard
            let entry = try await txn.record(
                DepositReference.self,
                at: BookKeys.deposit(holding: gift, of: organization)
            ),
            let old = try await txn.record(Deposit.self, at: BookKeys.deposit(entry.record.id, of: organization))?
                .record,
            let index = old.items.firstIndex(where: { $0.gift == gift })
        else { return nil }
        var deposit = old
        let today = try await txn.bookZone(of: organization).date(at: txn.now())
        deposit.items[index].returnedOn = isReturned ? max(old.date, today) : nil
        try await book(deposit, replacing: old)
        return deposit.items[index].returnedOn
    }

    func stored(_ id: some Identifier) async throws -> Booking? {
        try await txn.record(at: BookKeys.booking(id.rawValue, of: organization))?.record
    }

    /// - Parameter derived: The lines that the books would have without a booking, before and after the change.
    private func correct(
        _ id: some Identifier,
        to wanted: [BookLine],
        derived: (old: [BookLine], new: [BookLine]) = ([], []),
        historyBefore: CalendarDate? = nil
    ) async throws {
        let old = try await stored(id)
        var booking = old ?? Booking(id, of: organization, derived.old)
        booking.historyBefore = historyBefore
        booking.correct(to: wanted, closedThrough: lastClosed)
        booking.isSummed = try await txn.maintains(.offlineSums)
        if let old, old.isSummed { sums.add(old, inPlaceOf: derived.old, sign: -1) }
        if booking.isSummed { sums.add(booking, inPlaceOf: derived.new, sign: 1) }
        try await txn.save(booking, replacing: old)
    }

    private func writeSums() async throws {
        try await sums.apply(to: .bookingSums, of: organization, in: txn)
        sums = DailySums()
    }
}

extension OfflineGift.Method {
    var asset: BookAccount {
        switch self {
        case .cash, .cheque: .undeposited
        case .transfer: .bank
        case .other: .elsewhere
        }
    }

    /// The account that a refund is paid from.
    var refundAsset: BookAccount { asset == .undeposited ? .bank : asset }
}

extension OfflineGift {
    var asset: BookAccount { method.asset }

    var bookLines: [BookLine] {
        if isVoid { return [] }
        var line = BookLine(.gift, money, in: asset, on: date)
        (line.event, line.subject, line.method, line.reference) = (event, id.rawValue, method.name, reference)
        let all = [line] + refunds.map { line.deducting($0.amount, as: .refund, from: method.refundAsset, on: $0.date) }
        return all.filter { isBooked(on: $0.date) }
    }
}

extension OfflineSale {
    var asset: BookAccount { method == .transfer ? .bank : .undeposited }

    fileprivate var receiptLine: BookLine {
        var line = BookLine(.tickets, money, in: asset, on: date)
        (line.event, line.subject, line.method, line.reference) = (event, id.rawValue, method.name, reference)
        line.isSale = true
        return line
    }

    var bookLines: [BookLine] {
        if isVoid { return [] }
        return [receiptLine]
            + (returnedOn.map { [receiptLine.deducting(money.amount, as: .refund, from: .bank, on: $0)] } ?? [])
    }
}

extension RecordView {
    func bookZone(of organization: OrganizationID) async throws -> NamedTimeZone {
        NamedTimeZone(storedOrUTC: try await profile(of: organization)?.timeZone)
    }
}
