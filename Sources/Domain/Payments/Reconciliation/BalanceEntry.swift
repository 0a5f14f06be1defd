package import DomainCore

/// Records that reconciliation has handled one balance transaction of the gateway.
///
/// Only a waiting entry changes its outcome. The commit that gives an entry its final outcome also posts the transfers
/// that no payment, refund or dispute books for it, so they are posted once.
package struct BalanceEntry: Record, Hashable {
    /// The gateway's id of the balance transaction.
    package let id: String
    package let kind: Kind
    package internal(set) var outcome = Outcome.waiting
    /// When the transaction was made, by the gateway's clock.
    let created: Instant
    /// The gross amount in the settlement currency, negative for a debit. Nil if it cannot be represented as ``Money``,
    /// or if the transaction changes a separate balance.
    let settled: Money?
    /// The gateway's fee, in minor units of the settlement currency.
    let fee: Int64
    /// The gross amount in the payment's currency. Nil unless the source is a charge, a refund or a dispute.
    let money: Money?
    /// The gateway's id of the charge, refund, dispute or payout. Entries of earlier releases name no charge.
    let source: String?
    /// The gateway's id of the payment intent, or nil if the transaction belongs to no charge.
    let intent: String?
    /// The payment and the ledger that the intent's metadata names. Kept only while the entry is waiting.
    var payment: PaymentID?
    var ledger: String?
    /// Why a waiting entry could not be booked. Nil if it only waits for the gateway to decide a refund.
    var obstacle: String?
    /// The transfers that were posted with the entry.
    var transfers: [TransferID] = []
    /// Whether the books of the site's charity have been given the entry's ``AccountMovement``s.
    var isPassedOn = false
    /// Whether the books of the site's charity have been given the entry's ``AccountSum``s.
    var isSummed = false
    package var unknownFields = UnknownFields()

    /// The raw values are persisted.
    package enum Kind: UInt64, Sendable {
        case charge = 1
        case refund = 2
        case refundFailure = 3
        case dispute = 4
        case payout = 5
        case fee = 6
        case other = 7
    }

    /// The raw values are persisted.
    package enum Outcome: UInt64, Sendable {
        case booked = 1
        /// Made for this ledger, but no payment matches. The money is in `suspense`.
        case suspense = 2
        /// The ledger omits it: another system on the same gateway account has made it, it precedes the first payment,
        /// or it is of a type that Gala does not book, such as a reserve.
        case foreign = 3
        /// The transaction cannot be booked yet. Later runs try it again.
        case waiting = 4
    }

    init(_ transaction: BalanceTransaction) {
        id = transaction.id
        created = transaction.created
        settled = transaction.settled.map { Money($0.amount, $0.currency) }
        fee = transaction.settled?.fee ?? 0
        money = transaction.money
        intent = transaction.intent
        payment = transaction.payment
        ledger = transaction.ledger
        (kind, source) =
            switch transaction.source {
            case .charge: (.charge, transaction.charge)
            case .refund(let refund): (.refund, refund.id)
            case .refundFailure(let refund): (.refundFailure, refund.id)
            case .dispute(let dispute): (.dispute, dispute.id)
            case .payout(let id): (.payout, id)
            case .fee: (.fee, nil)
            case .other: (.other, nil)
            }
    }

    /// The change of the gateway's balance.
    var net: Money? { settled.map { Money($0.amount - fee, $0.currency) } }

    /// Whether the entry belongs to the gateway account as a whole, and to no payment.
    var isOfAccount: Bool { [.payout, .fee, .other].contains(kind) }

    /// Whether the gateway has settled the transaction in a currency other than the payment's.
    var isConverted: Bool {
        guard let money, let settled else { return false }
        return money.currency != settled.currency
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.text(1)
        kind = try reader.choice(2)
        outcome = try reader.choice(3)
        created = try reader.instant(4)
        settled = try reader.money(ifPresent: 5)
        fee = try reader.signed(6)
        money = try reader.money(ifPresent: 7)
        source = try reader.text(ifPresent: 8)
        intent = try reader.text(ifPresent: 9)
        payment = try reader.id(ifPresent: 10)
        ledger = try reader.text(ifPresent: 11)
        obstacle = try reader.text(ifPresent: 12)
        transfers = try reader.numbers(13).compactMap { TransferID(checking: $0) }
        isPassedOn = try reader.flag(ifPresent: 14) ?? false
        isSummed = try reader.flag(ifPresent: 15) ?? false
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, id)
        writer.choice(2, kind)
        writer.choice(3, outcome)
        writer.instant(4, created)
        writer.money(5, settled)
        writer.signed(6, fee)
        writer.money(7, money)
        writer.text(8, source)
        writer.text(9, intent)
        writer.id(10, payment)
        writer.text(11, ledger)
        writer.text(12, obstacle)
        writer.numbers(13, transfers.map(\.rawValue))
        writer.flag(14, isPassedOn ? true : nil)
        writer.flag(15, isSummed ? true : nil)
    }
}

/// The remainder in `suspense` of a charge that matches no payment, after its refunds and chargebacks.
struct UnmatchedCharge: Record, Hashable {
    let intent: String
    var money: Money
    let since: Instant
    var unknownFields = UnknownFields()

    init(intent: String, money: Money, since: Instant) {
        self.intent = intent
        self.money = money
        self.since = since
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        intent = try reader.text(1)
        money = try reader.money(2)
        since = try reader.instant(3)
    }

    func write(to writer: inout RecordWriter) {
        writer.text(1, intent)
        writer.money(2, money)
        writer.instant(3, since)
    }
}

enum ReconciliationKeys {
    static let progress = DomainKey(.ledgerIdentity, in: Bucket(0)).appending("reconciliation")
    static let lastRun = DomainKey(.ledgerIdentity, in: Bucket(0)).appending("reconciliation-run")
    static let waiting = DomainKey(.waitingEntries, in: Bucket(0))
    static let unmatched = DomainKey(.unmatchedCharges, in: Bucket(0))

    static func entry(_ id: String) -> DomainKey { DomainKey(.balanceEntries, in: Bucket(of: id)).appending(id) }

    static func waiting(_ entry: BalanceEntry) -> DomainKey {
        waiting.appending(entry.created.milliseconds).appending(entry.id)
    }

    static func unmatched(_ intent: String) -> DomainKey { unmatched.appending(intent) }
}
