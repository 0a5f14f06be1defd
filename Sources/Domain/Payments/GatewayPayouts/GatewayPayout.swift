package import DomainCore

/// A transfer of the gateway's balance to the platform's bank. Amounts are in its currency.
package struct GatewayPayout: Record, Hashable {
    /// The raw values are persisted.
    package enum State: UInt64, Sendable {
        /// Its transactions have not all been read.
        case pending = 1
        case itemized = 2
        /// The gateway does not say what it consists of.
        case manual = 3
    }

    /// The gateway's id.
    package let id: String
    /// Negative if the gateway has debited the bank account.
    package internal(set) var money: Money
    /// By the gateway's clock.
    package internal(set) var created: Instant
    package internal(set) var state = State.pending
    package internal(set) var arrival: CalendarDate?
    /// The ledger's transfer for it, and a second one if the bank has returned it.
    package internal(set) var transfers: [UInt64] = []
    /// The last balance transaction that was itemized.
    var cursor: String?
    /// The failed payout whose list ``cursor`` is in; nil for this payout's own list.
    var repeating: String?
    /// The failed payouts whose money this one pays again, and whose lists are still to be read.
    var toRepeat: [String] = []
    /// Fees that belong to no payment.
    package internal(set) var accountFees: Int64 = 0
    /// The net sum of everything else that belongs to no event, such as top-ups.
    package internal(set) var unassigned: Int64 = 0
    /// On the site of one charity: the part of ``unassigned`` that is for orders. Belongs to feature level 7.
    package internal(set) var orders: Int64 = 0
    /// The number of organizations that have a share in it.
    package internal(set) var organizations: Int64 = 0
    package var unknownFields = UnknownFields()

    package var isReturned: Bool { transfers.count > 1 }

    /// Continues with the next list, if there is one.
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
    /// Nil for an anonymous gift.
    package let intent: String?
    /// Negative for a refund or a chargeback.
    package let gross: Int64
    /// What the gateway has kept, whoever bears it.
    package let fee: Int64
    package var unknownFields = UnknownFields()

    package var net: Int64 { gross - fee }

    init(_ entry: BalanceEntry, _ part: PaymentCredit, gross: Int64, fee: Int64) {
        (kind, created) = (entry.kind == .refundFailure ? .refund : entry.kind, entry.created)
        (event, fund, subject) = (part.event, part.fund, part.subject)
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
