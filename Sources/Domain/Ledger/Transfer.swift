public import DomainCore
package import KVStore

/// A double-entry movement of money between two accounts. Immutable, except that a pending transfer is resolved once.
///
/// The API calls a transfer a *transaction*. A donation has one transfer for each of its causes.
public struct Transfer: DatedRecord, Hashable {
    /// The id, which also encodes a ``Home``.
    public let id: TransferID
    /// The source account.
    public let debit: LedgerAccount
    /// The destination account.
    public let credit: LedgerAccount
    /// The amount, from 1 to ``Money/greatestAmount``.
    public let money: Money
    public let kind: Kind
    public internal(set) var state: State
    /// The id of the operation that caused the transfer, such as a donation or top-up. It is 0 if there is none, as for
    /// a payout by the gateway.
    public let reference: UInt64
    /// Whether the donor's identity is hidden from everyone else.
    public let isAnonymous: Bool
    /// The start time, or nil if the transfer started with the commit that wrote this record.
    public internal(set) var begun: Instant?
    /// The id of the transfer's entries, if it differs from the transfer's id.
    private var settledAs: EntryID?
    /// The user who has paid by card for a donation or for tickets. A refund that begins as a pending transfer names
    /// the user who gets the money back.
    package var giver: UserID?
    /// The home of the cause's side, or nil for the event's own home.
    package let causeHome: Home?
    package var label: Label?
    /// Whether the debit may take a wallet or an event below zero, because the money has already left or is owed in any
    /// case.
    package var mayOverdraw = false
    public var unknownFields = UnknownFields()

    /// The reason for a transfer.
    public enum Kind: UInt64, Hashable, Sendable, CaseIterable {
        /// gateway-clearing → wallet.
        case topUp = 1
        /// wallet or, by card, gateway-clearing → cause.
        case donation = 2
        /// gateway-fees → gateway-clearing, and then cause or event-sales → gateway-fees if an event bears the fee. A
        /// refunded fee goes the other way.
        case gatewayFee = 16
        /// Back to the payer: to gateway-clearing or a wallet, or to bank if an admin has repaid a guest.
        case refund = 17
        /// gateway-clearing → suspense: money that matches nothing or arrived too late. A loss that matches nothing,
        /// and a correction, go the other way. In an adjustment, bank or dispute-loss may take the place of suspense.
        case unmatched = 18
        /// cause, event-sales or associate → bank. The gateway's payouts have this kind too, with ``Label/settlement``.
        case payout = 19
        /// wallet or, by card, gateway-clearing → event-sales. Also any transfer that pays for an order or repays an
        /// associate's debt.
        case ticketSale = 20
        /// The recipient or dispute-loss → gateway-clearing: a chargeback by the payer's bank.
        /// ``Label/writeOffReversal`` has this kind too.
        case dispute = 24
        /// The reversal of a chargeback. ``Label/writeOff`` and ``Label/repayment`` have this kind too.
        case disputeWon = 25

        /// The name used in the API.
        public var name: String {
            switch self {
            case .topUp: "top-up"
            case .donation: "donation"
            case .gatewayFee: "gateway-fee"
            case .refund: "refund"
            case .unmatched: "unmatched"
            case .payout: "payout"
            case .ticketSale: "ticket-sale"
            case .dispute: "dispute"
            case .disputeWon: "dispute-won"
            }
        }
    }

    public enum State: UInt64, Hashable, Sendable {
        /// The amount is reserved in the debit account and not yet credited.
        case pending = 1
        /// The money has moved.
        case posted = 2
        /// The transfer was cancelled.
        case voided = 3
        /// ``Ledger`` never sets this state: a pending transfer that times out is voided.
        case expired = 4

        /// The name used in the API.
        public var name: String {
            switch self {
            case .pending: "pending"
            case .posted: "posted"
            case .voided: "voided"
            case .expired: "expired"
            }
        }
    }

    package init(
        id: TransferID,
        from debit: LedgerAccount,
        to credit: LedgerAccount,
        _ money: Money,
        _ kind: Kind,
        reference: UInt64,
        isAnonymous: Bool = false,
        causeHome: Home? = nil
    ) {
        precondition((1...Money.greatestAmount).contains(money.amount), "transfer amount out of range")
        precondition(debit != credit, "the debit and credit accounts must differ")
        self.id = id
        self.debit = debit
        self.credit = credit
        self.money = money
        self.kind = kind
        state = .posted
        self.reference = reference
        self.isAnonymous = isAnonymous
        self.causeHome = causeHome
    }

    /// The owner of the debited wallet, or else ``giver``. Nil for a top-up, and for an order that is paid by card.
    public var payer: UserID? { if case .wallet(let user) = debit { user } else { giver } }

    /// The home in which the transfer is stored, if it differs from the home in its id. A donation is stored with the
    /// cause's side, in the donor's partition, and its id must not reveal the donor.
    package var home: Home? { kind == .donation ? causeHome : nil }

    /// The id of the transfer's entries, which orders them in the histories of both accounts.
    public var entry: EntryID { settledAs ?? EntryID(id.rawValue) }

    /// The transfer's id, if it cannot be derived from the entry id.
    fileprivate var idIfSettled: TransferID? { settledAs == nil ? nil : id }

    /// Marks a pending transfer as posted.
    ///
    /// - Parameter entry: The transfer's position in the histories.
    package mutating func settle(as entry: EntryID) {
        precondition(state == .pending, "a transfer is settled once")
        state = .posted
        settledAs = entry
    }

    public init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        debit = try reader.account(2)
        credit = try reader.account(3)
        money = try reader.money(4)
        kind = try reader.choice(5)
        state = try reader.choice(6)
        reference = try reader.number(7)
        isAnonymous = try reader.flag(ifPresent: 8) ?? false
        begun = try reader.instant(ifPresent: 9)
        settledAs = try reader.id(ifPresent: 10)
        giver = try reader.id(ifPresent: 11)
        causeHome = try reader.home(ifPresent: 12)
        label = try reader.choice(ifPresent: 13)
        mayOverdraw = try reader.flag(ifPresent: 14) ?? false
        guard (1...Money.greatestAmount).contains(money.amount), debit != credit else {
            throw RecordError("a transfer has an invalid amount or identical accounts")
        }
    }

    public func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.account(2, debit)
        writer.account(3, credit)
        writer.money(4, money)
        writer.choice(5, kind)
        writer.choice(6, state)
        writer.number(7, reference)
        writer.flag(8, isAnonymous ? true : nil)
        writer.instant(9, begun)
        writer.id(10, settledAs)
        writer.id(11, giver)
        writer.home(12, causeHome)
        writer.choice(13, label)
        writer.flag(14, mayOverdraw ? true : nil)
    }
}

/// One side of a transfer, in the history of its account.
public struct LedgerEntry: Record, Hashable {
    /// The change in the account's balance; negative for a debit.
    public let money: Money
    public let kind: Transfer.Kind
    /// The other account.
    public let counterpart: LedgerAccount
    /// The id of the operation that caused the transfer, such as a donation or top-up.
    public let reference: UInt64
    /// Whether the donor's identity is hidden from everyone else.
    public let isAnonymous: Bool
    /// The donor's message to the recipient.
    public internal(set) var message: String?
    /// The timestamp of the commit that posted the entry. It is set only if a later commit removed the message.
    package internal(set) var postedAt: Timestamp?
    /// The transfer's id, if it differs from the entry's.
    private let settled: TransferID?
    /// See ``Transfer/giver``.
    package let giver: UserID?
    /// The transfer's home, if it differs from the one in its id. See ``Transfer/home``.
    let transferHome: Home?
    package let label: Transfer.Label?
    /// See ``Transfer/mayOverdraw``. False for a credit.
    let mayOverdraw: Bool
    public var unknownFields = UnknownFields()

    /// The debit account's side.
    init(debitOf transfer: Transfer) {
        money = Money(-transfer.money.amount, transfer.money.currency)
        kind = transfer.kind
        counterpart = transfer.credit
        reference = transfer.reference
        isAnonymous = transfer.isAnonymous
        message = nil
        settled = transfer.idIfSettled
        giver = transfer.giver
        transferHome = transfer.home
        label = transfer.label
        mayOverdraw = transfer.mayOverdraw
    }

    /// The credit account's side.
    init(creditOf transfer: Transfer, message: String? = nil) {
        money = transfer.money
        kind = transfer.kind
        counterpart = transfer.debit
        reference = transfer.reference
        isAnonymous = transfer.isAnonymous
        self.message = message
        settled = transfer.idIfSettled
        giver = transfer.giver
        transferHome = transfer.home
        label = transfer.label
        mayOverdraw = false
    }

    /// Returns the id of the transfer that this entry belongs to.
    ///
    /// - Parameter id: The entry's id, taken from its key.
    package func transfer(of id: EntryID) -> TransferID { settled ?? TransferID(id.rawValue) }

    public init(from reader: inout RecordReader) throws(RecordError) {
        money = try reader.money(1)
        kind = try reader.choice(2)
        counterpart = try reader.account(3)
        reference = try reader.number(4)
        isAnonymous = try reader.flag(ifPresent: 5) ?? false
        message = try reader.text(ifPresent: 6)
        settled = try reader.id(ifPresent: 7)
        giver = try reader.id(ifPresent: 8)
        transferHome = try reader.home(ifPresent: 9)
        label = try reader.choice(ifPresent: 10)
        mayOverdraw = try reader.flag(ifPresent: 11) ?? false
        postedAt = try reader.number(ifPresent: 20).map { Timestamp($0) }
    }

    public func write(to writer: inout RecordWriter) {
        writer.money(1, money)
        writer.choice(2, kind)
        writer.account(3, counterpart)
        writer.number(4, reference)
        writer.flag(5, isAnonymous ? true : nil)
        writer.text(6, message)
        writer.id(7, settled)
        writer.id(8, giver)
        writer.home(9, transferHome)
        writer.choice(10, label)
        writer.flag(11, mayOverdraw ? true : nil)
        writer.number(20, postedAt?.rawValue)
    }
}

extension RecordWriter {
    /// Writes an account as one byte for the kind and eight for the owner.
    package mutating func account(_ field: Int, _ account: LedgerAccount) {
        let (kind, owner) = account.parts
        bytes(field) { bytes in
            bytes.append(kind)
            bytes.append(bigEndian: owner)
        }
    }
}

extension RecordReader {
    package mutating func account(_ field: Int) throws(RecordError) -> LedgerAccount {
        guard let bytes = try part(ifPresent: field) else { throw RecordError("field \(field) is missing") }
        guard bytes.count == 9, let kind = bytes.first,
            let account = LedgerAccount(kind: kind, owner: bytes.dropFirst().reduce(0) { $0 << 8 | UInt64($1) })
        else { throw RecordError("field \(field) is not a valid account") }
        return account
    }
}
