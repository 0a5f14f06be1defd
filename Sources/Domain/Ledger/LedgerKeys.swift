package import DomainCore

/// The keys of the ledger's tables.
///
/// A cause has balances, entries and holds in several homes, with one bucket in each. A nil `home` means the event's
/// own home. For other accounts, `home` is ignored.
package enum LedgerKeys {
    package static func balances(of account: LedgerAccount, in home: Home? = nil) -> DomainKey {
        prefix(.balances, account, home)
    }

    package static func balance(of account: LedgerAccount, _ currency: Currency, in home: Home? = nil) -> DomainKey {
        balances(of: account, in: home).appending(currency.code)
    }

    package static func entries(of account: LedgerAccount, in home: Home? = nil) -> DomainKey {
        prefix(.entries, account, home)
    }

    package static func entry(of account: LedgerAccount, _ entry: EntryID, in home: Home? = nil) -> DomainKey {
        entries(of: account, in: home).appendingNewestFirst(entry)
    }

    package static func holds(at account: LedgerAccount, in home: Home? = nil) -> DomainKey {
        prefix(.holds, account, home)
    }

    package static func hold(at account: LedgerAccount, _ transfer: TransferID, in home: Home? = nil) -> DomainKey {
        holds(at: account, in: home).appending(transfer)
    }

    /// Decodes the transfer id from the key of a hold.
    package static func transfer(ofHold key: [UInt8]) throws(RecordError) -> TransferID {
        var reader = try KeyReader(key)
        _ = try account(&reader)
        return TransferID(try reader.number())
    }

    /// Returns the key of a transfer's record.
    ///
    /// - Parameter home: The transfer's home, if it differs from the home in its id. See ``Transfer/home``.
    package static func transfer(_ id: TransferID, in home: Home? = nil) -> DomainKey {
        DomainKey(.transfers, in: home.map { id.bucket.moved(to: $0) } ?? id.bucket).appending(id)
    }

    private static func prefix(_ table: Table, _ account: LedgerAccount, _ home: Home?) -> DomainKey {
        let (kind, owner) = account.parts
        return DomainKey(table, in: account.bucket(in: home)).appending(byte: kind).appending(owner)
    }

    /// Reads the account from the key of a balance, entry or hold, and advances the reader past it.
    package static func account(_ reader: inout KeyReader) throws(RecordError) -> LedgerAccount {
        let kind = try reader.byte()
        guard let account = LedgerAccount(kind: kind, owner: try reader.number()) else {
            throw RecordError("a key has an invalid account")
        }
        guard account.bucket(in: Home(moving: account.bucket, to: reader.bucket)) == reader.bucket else {
            throw RecordError("a key of \(account) is in the wrong bucket")
        }
        return account
    }
}
