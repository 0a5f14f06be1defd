package import DomainCore
import DomainLedger
import KVStore

/// A write-off of a debt, its reversal, or a repayment outside the platform. Income and chargebacks change a debt
/// without such a record.
package struct DebtSettlement: Record, Hashable {
    /// The id of the first transfer.
    package let id: TransferID
    let account: DebtAccount
    package let kind: Kind
    let parts: [Part]
    package let made: Instant
    /// The administrator, or nil for a reversal and for the automatic write-off of a guest's debt.
    package let author: UserID?
    package let reason: String?
    package var unknownFields = UnknownFields()

    package enum Kind: UInt64, Hashable, Sendable, CaseIterable {
        /// The platform bears the amount, in `dispute-loss`.
        case writeOff = 1
        /// The debtor has paid the amount into the platform's bank account.
        case repayment = 2
        /// Money came back after a write-off, and went to `dispute-loss`.
        case writeOffReversal = 3

        /// The name used in the API.
        package var name: String { label.name }

        var label: Transfer.Label {
            switch self {
            case .writeOff: .writeOff
            case .repayment: .repayment
            case .writeOffReversal: .writeOffReversal
            }
        }
    }

    /// The amount that concerns one fund of an event. A wallet or an associate has one part, whose fund has no meaning.
    struct Part: Record, Hashable {
        let fund: Fund
        let amount: Int64
        let transfer: TransferID
        var unknownFields = UnknownFields()

        init(_ fund: Fund, _ amount: Int64, as transfer: TransferID) {
            self.fund = fund
            self.amount = amount
            self.transfer = transfer
        }

        init(from reader: inout RecordReader) throws(RecordError) {
            fund = try reader.choice(1)
            amount = try reader.signed(2)
            transfer = try reader.id(3)
        }

        func write(to writer: inout RecordWriter) {
            writer.choice(1, fund)
            writer.signed(2, amount)
            writer.id(3, transfer)
        }
    }

    package var debtor: Debtor { account.debtor }

    package var money: Money { Money(parts.reduce(0) { $0 + $1.amount }, account.currency) }

    /// - Parameter parts: At least one part.
    init(
        _ kind: Kind,
        of account: DebtAccount,
        _ parts: [Part],
        made: Instant,
        by author: UserID? = nil,
        reason: String? = nil
    ) {
        id = parts[0].transfer
        self.account = account
        self.kind = kind
        self.parts = parts
        self.made = made
        self.author = author
        self.reason = reason
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        account = try reader.record(2)
        kind = try reader.choice(3)
        parts = try reader.records(4)
        made = try reader.instant(5)
        author = try reader.id(ifPresent: 6)
        reason = try reader.text(ifPresent: 7)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.record(2, account)
        writer.choice(3, kind)
        writer.records(4, parts)
        writer.instant(5, made)
        writer.id(6, author)
        writer.text(7, reason)
    }

    /// Returns the amount that a part adds to its fund's ``EventFunds/Use/debtSettled`` counter.
    func outflow(of part: Part) -> Int64 { kind == .writeOffReversal ? part.amount : -part.amount }

    /// Stores the settlement and posts its transfers.
    func post(in txn: Transaction) async throws(TransactionError) {
        try txn.insert(self, at: DebtKeys.settlement(id))
        for part in parts {
            let own = debtor.account(part.fund)
            let other = LedgerAccount.platform(kind == .repayment ? .bank : .disputeLoss, Home(namedBy: part.transfer))
            let isReversal = kind == .writeOffReversal
            var transfer = Transfer(
                id: part.transfer,
                from: isReversal ? own : other,
                to: isReversal ? other : own,
                Money(part.amount, account.currency),
                // Settlements have no transfer kind of their own. The label distinguishes them from chargebacks.
                isReversal ? .dispute : .disputeWon,
                reference: id.rawValue
            ).labelled(kind.label)
            // One counter of an event can be below zero although the event as a whole has the money.
            transfer.mayOverdraw = isReversal
            try Ledger.post(transfer, in: txn)
            try await txn.noteMovement(ofAssociate: transfer)
            guard case .event(let event) = debtor else { continue }
            try txn.add(outflow(of: part), to: EventFunds.spent(.debtSettled, from: part.fund, of: event).bytes)
        }
    }
}

extension Debtor {
    /// Returns the debtor's account. `fund` matters only for an event, whose transfers use the event's own home unless
    /// they have a `causeHome`.
    func account(_ fund: Fund) -> LedgerAccount {
        switch (self, fund) {
        case (.user(let user), _): .wallet(user)
        case (.associate(let user), _): .associate(user)
        case (.event(let event), .gifts): .cause(event)
        case (.event(let event), .sales): .eventSales(event)
        }
    }
}
