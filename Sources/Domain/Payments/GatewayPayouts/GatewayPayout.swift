package import DomainCore

/// A transfer of the gateway's balance to the platform's bank, which the gateway makes and ``Reconciliation`` records.
/// It is unrelated to a ``Payout``, which pays an organizer or an associate. Amounts are in the payout's currency.
package struct GatewayPayout: DatedRecord, Hashable {
    /// The raw values are persisted.
    package enum State: UInt64, Sendable {
        /// The payout's balance transactions have not all been read.
        case pending = 1
        /// All of the payout's balance transactions have been divided among the events.
        case itemized = 2
        /// The gateway does not list the balance transactions that the payout consists of, so the payout has no lines.
        case manual = 3
    }

    /// The gateway's id.
    package let id: String
    /// The amount. It is negative if the gateway has debited the bank account.
    package internal(set) var money: Money
    /// When the payout was made, by the gateway's clock.
    package internal(set) var created: Instant
    package internal(set) var state = State.pending
    /// The day on which the payout is due at the bank, or nil until it has been fetched from the gateway.
    package internal(set) var arrival: CalendarDate?
    /// The ids of the ledger's transfer for the payout, and of a second transfer if the bank has returned the money.
    package internal(set) var transfers: [UInt64] = []
    /// The last balance transaction that was itemized.
    var cursor: String?
    /// The failed payout in whose list ``cursor`` is, or nil if the cursor is in this payout's own list.
    var repeating: String?
    /// The failed payouts whose money this payout pays again, and whose lists are still to be read.
    var toRepeat: [String] = []
    /// The sum of the fees that belong to no payment, as a positive amount.
    package internal(set) var accountFees: Int64 = 0
    /// The net sum of everything else that belongs to no event, such as top-ups.
    package internal(set) var unassigned: Int64 = 0
    /// The part of ``unassigned`` that is for orders. Set only on the site of one charity.
    package internal(set) var orders: Int64 = 0
    /// The number of organizations that have a share in the payout.
    package internal(set) var organizations: Int64 = 0
    package var unknownFields = UnknownFields()

    /// Whether the payout has failed, so that its money is back at the gateway.
    package var isReturned: Bool { transfers.count > 1 }

    /// Continues with the list of the next failed payout, or marks the payout as itemized if no list is left.
    mutating func endList() {
        repeating = toRepeat.popLast()
        if repeating == nil { state = .itemized } else { cursor = nil }
    }

    init(_ id: String, _ money: Money, created: Instant) {
        self.id = id
        self.money = money
        self.created = created
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.text(1)
        money = try reader.money(2)
        created = try reader.instant(3)
        state = try reader.choice(4)
        arrival = try reader.text(ifPresent: 5).flatMap { CalendarDate($0) }
        transfers = try reader.numbers(6)
        cursor = try reader.text(ifPresent: 7)
        accountFees = try reader.signed(8)
        unassigned = try reader.signed(9)
        organizations = try reader.signed(10)
        repeating = try reader.text(ifPresent: 11)
        toRepeat = try reader.texts(12)
        orders = try reader.signed(ifPresent: 13) ?? 0
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, id)
        writer.money(2, money)
        writer.instant(3, created)
        writer.choice(4, state)
        writer.text(5, arrival?.description)
        writer.numbers(6, transfers)
        writer.text(7, cursor)
        writer.signed(8, accountFees)
        writer.signed(9, unassigned)
        writer.signed(10, organizations)
        writer.text(11, repeating)
        writer.texts(12, toRepeat)
        writer.signed(13, orders == 0 ? nil : orders)
    }
}

/// The sums of one organization's lines in a payout.
package struct GatewayPayoutShare: Record, Hashable {
    let payout: String
    package private(set) var gross: Int64 = 0
    package private(set) var fee: Int64 = 0
    package private(set) var count: Int64 = 0
    package var unknownFields = UnknownFields()

    package var net: Int64 { gross - fee }

    init(of payout: String) { self.payout = payout }

    mutating func add(_ line: GatewayPayoutLine) {
        gross += line.gross
        fee += line.fee
        count += 1
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        payout = try reader.text(1)
        gross = try reader.signed(2)
        fee = try reader.signed(3)
        count = try reader.signed(4)
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, payout)
        writer.signed(2, gross)
        writer.signed(3, fee)
        writer.signed(4, count)
    }
}

/// One event's part of a balance transaction.
package struct GatewayPayoutLine: Record, Hashable {
    package let kind: BalanceEntry.Kind
    package let created: Instant
    package let event: EventID
    package let fund: Fund
    /// See ``PaymentCredit/subject``.
    package let subject: UInt64
    /// The gateway's intent id, or nil for an anonymous gift.
    package let intent: String?
    /// The amount before fees. It is negative for a refund or a chargeback.
    package let gross: Int64
    /// The fee that the gateway has kept, whether the event or the platform bears it.
    package let fee: Int64
    package var unknownFields = UnknownFields()

    package var net: Int64 { gross - fee }

    init(_ entry: BalanceEntry, _ part: PaymentCredit, gross: Int64, fee: Int64) {
        kind = entry.kind == .refundFailure ? .refund : entry.kind
        created = entry.created
        event = part.event
        fund = part.fund
        subject = part.subject
        intent = part.isAnonymous ? nil : entry.intent
        self.gross = gross
        self.fee = fee
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        kind = try reader.choice(1)
        created = try reader.instant(2)
        event = try reader.id(3)
        fund = try reader.choice(4)
        subject = try reader.number(5)
        intent = try reader.text(ifPresent: 6)
        gross = try reader.signed(7)
        fee = try reader.signed(8)
    }

    package func write(to writer: inout RecordWriter) {
        writer.choice(1, kind)
        writer.instant(2, created)
        writer.id(3, event)
        writer.choice(4, fund)
        writer.number(5, subject)
        writer.text(6, intent)
        writer.signed(7, gross)
        writer.signed(8, fee)
    }
}
