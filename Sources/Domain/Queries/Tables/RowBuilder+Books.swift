import DomainAccounts
import DomainCalendar
import DomainCore
import DomainDonors
import DomainLedger
import DomainPayments
import DomainTickets
import KVStore

/// An offline gift's or sale's payment, with the times at which staff recorded it.
private struct RecordedOfflinePayment {
    let payment: OfflinePayment
    let recordedAt: Instant?
    let voidedAt: Instant?

    /// Returns the movements in an entry of the payment. The books add up the refunds of a day, and store a bounce like
    /// a correction.
    func movements(in stored: BookEntry, _ times: RecordingTimes) -> [BookEntry] {
        var entry = stored
        if entry.kind == .correction, entry.money.amount < 0, entry.date == payment.bouncedOn { entry.kind = .bounce }
        guard entry.recordedAt == nil else { return [entry] }
        func time(of refund: OfflineRefund) -> Instant? {
            times.time(refund.recordedAt, after: refund.formerDates, hasReversals: true)
        }
        switch entry.kind {
        case .gift, .tickets: entry.recordedAt = times.time(recordedAt, after: payment.formerDates, hasReversals: true)
        case .bounce: entry.recordedAt = times.time(voidedAt, after: payment.formerBounceDates, hasReversals: true)
        case .refund where entry.money.amount < 0:
            let refunds = payment.refunds.filter { $0.date == entry.date }
            entry.recordedAt = refunds.compactMap(time).max()
            guard refunds.reduce(0, { $0 - $1.amount }) == entry.money.amount else { break }
            return refunds.map { refund in
                var part = entry
                part.money = Money(-refund.amount, entry.money.currency)
                part.recordedAt = time(of: refund)
                return part
            }
        default: entry.recordedAt = payment.status == .removed ? voidedAt : nil
        }
        return [entry]
    }
}

extension RecordedOfflinePayment {
    init(_ sale: OfflineSale) { self.init(payment: sale.payment, recordedAt: sale.recordedAt, voidedAt: sale.voidedAt) }
}

/// Rows for the entries of the books, in the tables `books` and `sales`.
extension RowBuilder {
    mutating func bookEntries(
        _ entries: [BookEntry],
        of organization: OrganizationID,
        events: [EventID: String],
        in zone: NamedTimeZone,
        _ scan: GiftScan
    ) async throws -> [[QueryValue]] {
        let gifts = try await gifts(behind: entries, scan)
        let sales = try await offlineSales(behind: entries, of: organization)
        let reasons = try await refundReasons(behind: entries)
        let buyers = needs(.buyer) ? try await buyers(behind: entries, offline: sales) : [:]
        let movements = entries.flatMap { entry -> [BookEntry] in
            guard entry.posting == nil, let subject = entry.subject else { return [entry] }
            let offline: OfflineGift? = if case .offlineGift(let gift) = entry.origin { gift } else { nil }
            let payment = (offline ?? entry.giftSubject.flatMap { gifts[$0]?.offline }).map {
                RecordedOfflinePayment(payment: $0.payment, recordedAt: $0.recordedAt, voidedAt: $0.voidedAt)
            }
            return (payment ?? sales[subject].map(RecordedOfflinePayment.init))?.movements(in: entry, recordingTimes)
                ?? [entry]
        }
        return movements.map { entry in
            let gift = entry.giftSubject.flatMap { gifts[$0] }
            return row { field in
                switch field {
                case .at: .time(entry.time(in: zone))
                case .event: QueryValue(text: entry.event.flatMap { events[$0] })
                case .donor: QueryValue(text: gift?.donor?.name)
                case .donorId: QueryValue(text: gift?.donor.map { String($0.id) })
                case .buyer: entry.saleSubject.flatMap { buyers[$0] } ?? .null
                case .message: QueryValue(text: entry.kind == .gift ? gift?.message : nil)
                case .reason: QueryValue(text: entry.refund.flatMap { reasons[$0] })
                default: entry.value(of: field)
                }
            }
        }
    }

    /// Returns the gifts by their ids: those with stored entries, and the others if a column describes them.
    private func gifts(behind entries: [BookEntry], _ scan: GiftScan) async throws -> [UInt64: ReceivedGift] {
        let needsAll = [.donor, .donorId, .message].contains(where: needs)
        var postings: [EventID: [Posting]] = [:]
        var offline: [OfflineGift] = []
        var ids: Set<UInt64> = []
        for entry in entries {
            guard let subject = entry.giftSubject, let event = entry.event else { continue }
            switch entry.origin {
            case .booking: ids.insert(subject)
            case _ where !needsAll: break
            case .offlineGift(let gift): offline.append(gift)
            case .ledger(let posting) where entry.kind == .gift: postings[event, default: []].append(posting)
            case .ledger: ids.insert(subject)
            }
        }
        var gifts = try await scan.gifts(of: offline)
        if !ids.isEmpty { gifts += try await scan.gifts(withIDs: ids.sorted()) }
        for (event, own) in postings.sorted(by: { $0.key < $1.key }) {
            gifts += try await scan.gifts(of: own, to: event)
        }
        return Dictionary(gifts.map { ($0.id, $0) }) { first, _ in first }
    }

    private func offlineSales(
        behind entries: [BookEntry],
        of organization: OrganizationID
    ) async throws -> [UInt64: OfflineSale] {
        let subjects = entries.filter { $0.fund == .sales && $0.method != nil }.compactMap(\.subject)
        if subjects.isEmpty { return [:] }
        let keys = subjects.withoutDuplicates().map { OfflineSale.key(ReservationID($0), of: organization) }
        let sales: [OfflineSale?] = try await snapshot.optionalRecords(at: keys)
        return sales.compactMap(\.self).reduce(into: [:]) { $0[$1.id.rawValue] = $1 }
    }

    /// Returns the name of the buyer for each id of an order or an offline payment. As in the tables of tickets, a
    /// buyer without an account has the name that is stored with the order.
    private mutating func buyers(
        behind entries: [BookEntry],
        offline: [UInt64: OfflineSale]
    ) async throws -> [UInt64: QueryValue] {
        let subjects = entries.compactMap(\.saleSubject).withoutDuplicates()
        let ids = subjects.map { offline[$0]?.order ?? ReservationID($0) }
        let orders = try await snapshot.reservations(anyHolder: ids.withoutDuplicates())
        let accounts = try await names(of: orders.map { $0.holder.isGuest || $0.isKeptByStaff ? nil : $0.namedHolder })
        var byOrder: [ReservationID: QueryValue] = [:]
        for (order, account) in zip(orders, accounts) {
            byOrder[order.id] = order.statedName.map(QueryValue.text) ?? account
        }
        return Dictionary(uniqueKeysWithValues: zip(subjects, ids.map { byOrder[$0] ?? .null }))
    }

    private func refundReasons(behind entries: [BookEntry]) async throws -> [RefundID: String] {
        let ids = needs(.reason) ? entries.compactMap(\.refund).withoutDuplicates() : []
        if ids.isEmpty { return [:] }
        return try await snapshot.refunds(withIDs: ids).reduce(into: [:]) { $0[$1.id] = $1.reason }
    }
}

extension BookEntry {
    fileprivate var isIncome: Bool { Kind.payments.contains(kind) || Kind.returns.contains(kind) }

    /// The id of the gift, if the entry is a gift or its return. An adjustment can have the same subject.
    fileprivate var giftSubject: UInt64? { fund == .gifts && isIncome ? subject : nil }

    /// The id of the order or offline payment, if the entry is a payment for tickets or its return.
    fileprivate var saleSubject: UInt64? { fund == .sales && isIncome ? subject : nil }

    fileprivate var refund: RefundID? {
        kind == .refund ? posting.flatMap { RefundID(checking: $0.entry.reference) } : nil
    }

    /// Returns the time of the ledger's commit if that is on the day in the books. Any other entry has the start of
    /// that day in the query's zone, so that it is in the same month in every zone.
    fileprivate func time(in zone: NamedTimeZone) -> Instant {
        if let posting, date == bookedOn { posting.at.instant } else { zone.startOfDay(bookedOn) }
    }

    fileprivate func value(of field: QueryField) -> QueryValue {
        func amount(_ amount: Int64) -> QueryValue { .money(Money(amount, money.currency)) }
        return switch field {
        case .id: QueryValue(text: (subject ?? posting?.transfer.rawValue).map { String($0) })
        case .recordedAt: recordedAt.map(QueryValue.time) ?? .null
        case .eventId: QueryValue(id: event)
        case .currency: .text(money.currency.code)
        case .net: .money(money)
        case .paid: amount(Kind.payments.contains(kind) ? money.amount : 0)
        case .paidBack: amount(Kind.returns.contains(kind) ? -money.amount : 0)
        case .price, .due: amount(0)
        case .kind: .text(kind.rawValue)
        case .account: QueryValue(text: fund?.name)
        case .asset: QueryValue(text: asset?.rawValue)
        case .date: .text(date.description)
        case .source: QueryValue(text: isIncome ? method ?? onlineMethod : nil)
        case .reference: QueryValue(text: reference)
        default: .null
        }
    }

    private var onlineMethod: String { if case .wallet = posting?.entry.counterpart { "wallet" } else { "card" } }
}
