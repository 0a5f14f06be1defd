import DomainAccounts
import DomainCalendar
import DomainCore
import DomainDonors
import DomainTickets
import KVStore

/// Books each change outside the ledger in the transaction that makes the change, so that a closed month never changes.
/// A change to a closed month is booked on the first open day. Creating a bookkeeper increments the books' revision,
/// which makes a concurrent closing fail.
final class Bookkeeper {
    private let organization: OrganizationID
    private let txn: Transaction
    let lastClosed: CalendarDate?
    /// The pending change to the stored sums, which is written once for all bookings.
    private var sums = DailySums()

    init(of organization: OrganizationID, in txn: Transaction) async throws {
        self.organization = organization
        self.txn = txn
        lastClosed = try await txn.lastClosedDay(of: organization)
        try txn.add(1, to: BookKeys.revision(of: organization).bytes)
    }

    static func book(_ change: DonorBookChange, in txn: Transaction) async throws {
        let changed = change.offlineGifts.filter { old, new in
            if old?.bookLines ?? [] != new?.bookLines ?? [] { return true }
            return old?.summedLines ?? [] != new?.summedLines ?? []
        }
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

    /// Books an offline sale. Unlike a gift, a sale always has a booking.
    func book(_ sale: OfflineSale, replacing old: OfflineSale?) async throws {
        try await updateDeposit(of: OfflineGiftID(sale.id.rawValue), from: old?.payment, to: sale.payment)
        try await book(sale.bookLines, as: sale.id)
    }

    /// Derives a gift's lines, and its item in a deposit, from the gift's record again.
    func rebook(_ gift: OfflineGift) async throws {
        try await book(gift, replacing: gift)
        try await writeSums()
    }

    /// Replaces the lines of a subject that is not an offline gift.
    func book(_ lines: [BookLine], as id: some Identifier) async throws {
        try await correct(id, to: lines)
        try await writeSums()
    }

    private func book(_ new: OfflineGift?, replacing old: OfflineGift?) async throws {
        guard let gift = new ?? old else { return }
        var payment = gift.payment
        if new == nil { payment.status = .removed }
        try await updateDeposit(of: gift.id, from: old?.payment, to: payment)
        let lines = gift.bookLines(of: payment)
        let derived = (old: old?.summedLines ?? [], new: new?.summedLines ?? [])
        let isClosed = lastClosed.map { min(gift.date, old?.date ?? gift.date) <= $0 } ?? false
        // A plain gift in an open month needs no booking, unless it already has one. An existing gift may have one from
        // refunds that were removed again, so only a new gift skips that read.
        let isPlain = lines == derived.new && !lines.contains { $0.kind == .refund }
        if !isClosed, isPlain, try await old == nil ? true : stored(gift.id) == nil { return }
        try await correct(gift.id, to: lines, derived: derived, historyBefore: gift.historyBefore)
    }

    /// Updates the payment's deposit, if it has one, to agree with the payment.
    private func updateDeposit(of id: OfflineGiftID, from old: OfflinePayment?, to new: OfflinePayment) async throws {
        guard let old, old.method.account == .hand || new.method.account == .hand,
            old.isVoid || new.isVoid || old.inHand != new.inHand,
            let before = try await txn.deposit(holding: id, of: organization)
        else { return }
        var deposit = before
        deposit.follow(new, of: id)
        if deposit != before { try await book(deposit, replacing: before) }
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
        booking.correct(to: wanted, closedThrough: lastClosed, at: try await txn.now())
        booking.isSummed = true
        if let old, old.isSummed { sums.add(old, inPlaceOf: derived.old, sign: -1) }
        sums.add(booking, inPlaceOf: derived.new, sign: 1)
        try await txn.save(booking, replacing: old)
    }

    private func writeSums() async throws {
        try await sums.apply(to: .bookingSums, of: organization, in: txn)
        sums = DailySums()
    }
}

extension RecordView {
    func deposit(holding id: OfflineGiftID, of organization: OrganizationID) async throws -> Deposit? {
        let key = BookKeys.deposit(holding: id, of: organization)
        guard let reference = try await record(DepositReference.self, at: key)?.record else { return nil }
        return try await record(Deposit.self, at: BookKeys.deposit(reference.id, of: organization))?.record
    }
}
