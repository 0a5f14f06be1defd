public import DomainCore

/// Identifies a payout. The id encodes the home of the event or associate, in which the payout is stored.
public struct PayoutID: HomedIdentifier {
    public let rawValue: UInt64

    public init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// A transfer of an event's money to an organizer's bank account, or of an associate's earnings to their own.
/// ``Payouts`` creates and advances it.
///
///     requested ── approve ──▶ approved ── pay ──▶ paid
///         ├── reject ──▶ rejected  └── fail ──▶ failed
///         └── cancel ──▶ cancelled
///
/// A payout is *open* while it is requested or approved. Its money is held in pending transfers from the time of the
/// request, so it cannot be spent twice. `pay` posts the transfers, and every other ending voids them. The approver
/// must differ from the requester, but any administrator may record the payment. Gala itself cancels (*voids*) a
/// requested payout if a chargeback, a refund or another overdraft leaves it uncovered, or if it pays the sales of a
/// cancelled event. Only an administrator ends an approved payout, because Gala cannot know whether its money was sent.
/// The money of a payout that ends unpaid returns to the event or the associate.
///
/// A ``GatewayPayout`` is a different thing: the gateway moves its balance to the platform's bank, nobody approves that
/// in Gala, and no event's balance changes.
public struct Payout: DatedRecord, Hashable {
    public let id: PayoutID
    /// The event whose money is paid. If an associate is paid, this is event 0, which never exists.
    public let event: EventID
    /// The fund to debit.
    public let purse: Fund
    public let money: Money
    /// The destination account, as entered by the requester.
    public internal(set) var bankAccount: String
    public let requester: UserID
    /// The time of the request.
    public let made: Instant
    public private(set) var status: Status = .requested
    /// The administrator that approved or rejected the payout.
    public internal(set) var decider: UserID?
    /// The reason for a rejection or failure, or why Gala has voided the payout.
    public internal(set) var reason: String?
    /// The bank's reference for the payment.
    public internal(set) var bankReference: String?
    /// The ledger transfers.
    package let transfers: [TransferID]
    /// The timestamp of the newest `reversed-payment` risk, such as a ``PayoutFlag``, that an override has accepted.
    /// With an *override*, an administrator approves or pays despite a ``PayoutRisk``.
    var overriddenThrough: UInt64?
    /// The other risks that overrides have accepted.
    var acceptedRisks: [AcceptedRisk] = []
    /// The administrator that gave the last override.
    package internal(set) var overrider: UserID?
    /// The user name of a requester who has been erased. The books must still say who requested the money.
    var erasedRequester: String?
    public var unknownFields = UnknownFields()

    public enum Status: UInt64, Hashable, Sendable, CaseIterable {
        /// Awaiting approval.
        case requested = 1
        /// Approved, but not yet paid.
        case approved = 2
        /// Sent to the bank.
        case paid = 3
        /// Rejected by an administrator.
        case rejected = 4
        /// Cancelled by a user, or voided because it was no longer covered.
        case cancelled = 5
        /// Refused by the bank.
        case failed = 6

        /// The name used in the API.
        public var name: String { "\(self)" }

        /// Whether the money is held.
        package var isOpen: Bool { self == .requested || self == .approved }
        /// Whether the payout has ended unpaid.
        var isUndone: Bool { !isOpen && self != .paid }
    }

    /// An action on a payout.
    public enum Step: String, Hashable, Sendable, CaseIterable {
        /// Requires an administrator other than the requester.
        case approve
        /// Requires an administrator other than the requester.
        case reject
        /// An organizer, the associate or an administrator withdraws a request that is not yet approved.
        case cancel
        /// An administrator has sent the money.
        case pay
        /// An administrator could not send the money.
        case fail
    }

    /// The valid status transitions.
    static let lifeCycle = LifeCycle<Status, Step>([
        .init(.requested, .approve, .approved), .init(.requested, .reject, .rejected),
        .init(.requested, .cancel, .cancelled), .init(.approved, .pay, .paid), .init(.approved, .fail, .failed),
    ])

    init(_ order: PayoutOrder, id: PayoutID, _ currency: Currency, transfers: [TransferID], made: Instant) {
        self.id = id
        event = order.event
        purse = order.purse
        money = Money(order.amount, currency)
        bankAccount = order.bankAccount
        requester = order.requester
        self.made = made
        self.transfers = transfers
    }

    init(
        ofAssociate user: UserID,
        id: PayoutID,
        _ money: Money,
        to bankAccount: String,
        transfer: TransferID,
        made: Instant
    ) {
        let order = PayoutOrder(from: .sales, of: Self.noEvent, money.amount, to: bankAccount, by: user)
        self.init(order, id: id, money.currency, transfers: [transfer], made: made)
    }

    static let noEvent = EventID(0)

    /// The associate whose earnings are paid, or nil for an event's payout.
    package var associate: UserID? { event == Self.noEvent ? requester : nil }

    package var key: DomainKey { PayoutIndexEntry(self).payoutKey }

    /// Applies a step.
    ///
    /// - Returns: False if it had already been applied.
    /// - Throws: `illegal-transition`.
    package mutating func take(_ step: Step) throws(DomainError) -> Bool {
        guard let next = try Self.lifeCycle.next(from: status, on: step, naming: { $0.name }) else { return false }
        status = next
        if status.isUndone { erasedRequester = nil }
        return true
    }

    /// Ends a requested payout that is no longer covered.
    mutating func void(because reason: String) {
        precondition(status == .requested, "only a requested payout can be voided")
        status = .cancelled
        erasedRequester = nil
        self.reason = reason
    }

    /// Whether Gala cancelled the payout, rather than a user.
    package var isVoided: Bool { status == .cancelled && reason != nil }

    public init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        event = try reader.id(ifPresent: 2) ?? Self.noEvent
        purse = try reader.choice(3)
        money = try reader.money(4)
        bankAccount = try reader.text(5)
        requester = try reader.id(6)
        made = try reader.instant(7)
        status = try reader.choice(8)
        decider = try reader.id(ifPresent: 9)
        reason = try reader.text(ifPresent: 10)
        bankReference = try reader.text(ifPresent: 11)
        transfers = try reader.numbers(12).map { TransferID($0) }
        overriddenThrough = try reader.number(ifPresent: 13)
        overrider = try reader.id(ifPresent: 14)
        acceptedRisks = try reader.records(15)
        erasedRequester = try reader.text(ifPresent: 16)
    }

    public func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.id(2, associate == nil ? event : nil)
        writer.choice(3, purse)
        writer.money(4, money)
        writer.text(5, bankAccount)
        writer.id(6, requester)
        writer.instant(7, made)
        writer.choice(8, status)
        writer.id(9, decider)
        writer.text(10, reason)
        writer.text(11, bankReference)
        writer.numbers(12, transfers.map(\.rawValue))
        writer.number(13, overriddenThrough)
        writer.id(14, overrider)
        writer.records(15, acceptedRisks)
        writer.text(16, erasedRequester)
    }
}

/// An organizer's request for a payout.
public struct PayoutOrder: Hashable, Sendable {
    public var event: EventID
    /// The fund to debit.
    public var purse: Fund
    /// The amount, in minor units of the event's currency.
    public var amount: Int64
    /// The destination account.
    public var bankAccount: String
    public var requester: UserID

    public init(from purse: Fund, of event: EventID, _ amount: Int64, to bankAccount: String, by requester: UserID) {
        self.event = event
        self.purse = purse
        self.amount = amount
        self.bankAccount = bankAccount
        self.requester = requester
    }
}

enum PayoutKeys {
    static func payouts(of event: EventID) -> DomainKey { DomainKey(.payouts, in: Bucket(of: event)).appending(event) }

    static func payout(_ id: PayoutID, of event: EventID) -> DomainKey { payouts(of: event).appendingNewestFirst(id) }

    static func payouts(ofAssociate user: UserID) -> DomainKey { Table.associatePayouts.rows(of: user) }

    static func event(of id: PayoutID) -> DomainKey { DomainKey(.payoutEvents, in: id.bucket).appending(id) }

    /// The list of all payouts. One bucket suffices because payouts are rare.
    static let list = DomainKey(.payoutList, in: Bucket(of: "payouts"))

    static func listing(_ id: PayoutID) -> DomainKey { list.appendingNewestFirst(id) }
}

/// The index entry from a payout id to its event or associate.
struct PayoutIndexEntry: Record, Hashable {
    let payout: PayoutID
    let event: EventID
    let associate: UserID?
    var unknownFields = UnknownFields()

    init(_ payout: Payout) {
        self.payout = payout.id
        event = payout.event
        associate = payout.associate
    }

    var payoutKey: DomainKey {
        (associate.map(PayoutKeys.payouts(ofAssociate:)) ?? PayoutKeys.payouts(of: event)).appendingNewestFirst(payout)
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        payout = try reader.id(1)
        event = try reader.id(ifPresent: 2) ?? Payout.noEvent
        associate = event == Payout.noEvent ? try reader.id(3, as: UserID.self) : nil
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, payout)
        writer.id(2, associate == nil ? event : nil)
        writer.id(3, associate)
    }
}
