package import DomainCore

/// An entry of one of the ledger's tables, decoded for verification.
package enum LedgerRecord {
    case balance(LedgerAccount, Currency, Int64)
    case entry(LedgerAccount, EntryID, LedgerEntry)
    case hold(LedgerAccount, TransferID, LedgerEntry)
    case transfer(Transfer)

    /// Returns nil if the entry belongs to none of the ledger's tables.
    package init?(_ item: ScannedEntry) throws {
        var reader = item.key
        switch item.table {
        case .balances:
            self = .balance(try LedgerKeys.account(&reader), try reader.currency(), try item.counter())
        case .entries:
            self = .entry(try LedgerKeys.account(&reader), EntryID(try reader.newestFirst()), try item.record())
        case .holds:
            self = .hold(try LedgerKeys.account(&reader), TransferID(try reader.number()), try item.record())
        case .transfers:
            let transfer: Transfer = try item.record()
            try item.require(LedgerKeys.transfer(transfer.id, in: transfer.home))
            self = .transfer(transfer)
        default: return nil
        }
    }
}

extension Transfer {
    /// The user whose keys hold the transfer's referenced record, such as a payment. If the transfer names no user,
    /// this is user 0, which never exists.
    package var referenceOwner: UserID {
        switch (debit, credit) {
        case (.wallet(let user), _), (_, .wallet(let user)): user
        default: giver ?? UserID(0)
        }
    }
}
