public import DomainCore
public import KVStore

/// Writes transfers into the caller's transaction. Nothing else changes a balance.
///
///     post      debits, credits, and writes both entries and the transfer
///     hold      debits, and writes a hold at both accounts and the pending transfer
///     resolve   deletes the holds; then either credits and writes both entries, or returns the debited amount
///
/// **Histories** are ordered by id, which closely follows the order of the commits. An immediate transfer uses its own
/// id. A pending transfer gets a new ``EntryID`` when it is posted, because a reader that has passed its original
/// position would miss it.
///
/// **Invariant.** An account's counter is the sum of its entries minus its pending debits. The counter is therefore the
/// available balance, and its floor accounts for pending transfers. Additions commute, so transfers to one cause do not
/// conflict, and `post` needs no read.
///
/// **A debt is a balance below zero.** Only a transfer that may overdraw can put a wallet or an event into debt. The
/// floor then refuses every other debit, and credits repay the debt first, without a read. Associates' and the
/// platform's accounts have no floor at zero, so a caller that must not overdraw them checks the balance itself.
package enum Ledger {
    /// Posts a transfer immediately.
    ///
    /// - Parameter message: A message for the recipient's history.
    package static func post(_ transfer: Transfer, message: String? = nil, in txn: Transaction) throws(TransactionError)
    {
        precondition(transfer.state == .posted, "a pending transfer must be resolved, not posted")
        try debit(transfer, in: txn)
        // The store checks that the transfer's key is new, which proves that the entries with the same id are new too.
        // A donation's transfer is stored with the cause's side, so the proof does not cover the donor's side.
        try credit(transfer, message: message, isNew: true, in: txn)
        let entry = LedgerEntry(debitOf: transfer)
        try insertEntry(entry, of: transfer.debit, transfer, isNew: transfer.home == nil, in: txn)
        try txn.insert(transfer, at: LedgerKeys.transfer(transfer.id, in: transfer.home))
    }

    /// Reserves the amount in the debit account until the transfer is resolved. The caller must store
    /// ``Transfer/home``, because `resolve` needs it to find the transfer.
    package static func hold(_ transfer: Transfer, since begun: Instant, in txn: Transaction) throws(TransactionError) {
        var transfer = transfer
        transfer.state = .pending
        transfer.begun = begun
        try debit(transfer, in: txn)
        try txn.insert(LedgerEntry(debitOf: transfer), at: holdKey(of: transfer, at: transfer.debit))
        try txn.insert(LedgerEntry(creditOf: transfer), at: holdKey(of: transfer, at: transfer.credit))
        try txn.insert(transfer, at: LedgerKeys.transfer(transfer.id, in: transfer.home))
    }

    /// The outcome of a pending transfer.
    package enum Resolution {
        /// The transfer is posted under the given entry id. See ``Services/mintEntry()``.
        case posted(EntryID)
        /// The transfer is cancelled and the amount is released.
        case voided
    }

    /// Resolves a pending transfer. A transfer that is already resolved is left unchanged.
    ///
    /// - Parameters:
    ///   - home: The transfer's ``Transfer/home``.
    ///   - message: A message for the recipient's history.
    /// - Returns: The resulting transfer, or nil if it does not exist.
    @discardableResult
    package static func resolve(
        _ id: TransferID,
        at home: Home? = nil,
        to resolution: Resolution,
        message: String? = nil,
        in txn: Transaction
    ) async throws(TransactionError) -> Transfer? {
        guard var transfer = try await txn.record(Transfer.self, at: LedgerKeys.transfer(id, in: home))?.record else {
            return nil
        }
        guard transfer.state == .pending else { return transfer }
        txn.delete(holdKey(of: transfer, at: transfer.debit))
        txn.delete(holdKey(of: transfer, at: transfer.credit))
        switch resolution {
        case .posted(let entry):
            transfer.settle(as: entry)
            try credit(transfer, message: message, in: txn)
            try insertEntry(LedgerEntry(debitOf: transfer), of: transfer.debit, transfer, in: txn)
        case .voided:
            transfer.state = .voided
            try txn.add(transfer.money.amount, to: balanceKey(of: transfer, at: transfer.debit))
        }
        txn.put(transfer, at: LedgerKeys.transfer(id, in: home))
        return transfer
    }

    private static func debit(_ transfer: Transfer, in txn: Transaction) throws(TransactionError) {
        try txn.add(
            -transfer.money.amount,
            to: balanceKey(of: transfer, at: transfer.debit),
            floor: transfer.mayOverdraw ? LedgerAccount.overdraftFloor : transfer.debit.floor
        )
    }

    private static func credit(
        _ transfer: Transfer,
        message: String?,
        isNew: Bool = false,
        in txn: Transaction
    ) throws(TransactionError) {
        try txn.add(
            transfer.money.amount,
            to: balanceKey(of: transfer, at: transfer.credit),
            ceiling: transfer.credit.ceiling
        )
        let entry = LedgerEntry(creditOf: transfer, message: message)
        try insertEntry(entry, of: transfer.credit, transfer, isNew: isNew, in: txn)
    }

    // MARK: Keys

    private static func balanceKey(of transfer: Transfer, at account: LedgerAccount) -> [UInt8] {
        LedgerKeys.balance(of: account, transfer.money.currency, in: transfer.causeHome).bytes
    }

    private static func holdKey(of transfer: Transfer, at account: LedgerAccount) -> DomainKey {
        LedgerKeys.hold(at: account, transfer.id, in: transfer.causeHome)
    }

    private static func insertEntry(
        _ entry: LedgerEntry,
        of account: LedgerAccount,
        _ transfer: Transfer,
        isNew: Bool = false,
        in txn: Transaction
    ) throws(TransactionError) {
        let key = LedgerKeys.entry(of: account, transfer.entry, in: transfer.causeHome)
        try txn.insert(entry, at: key, isNew: isNew)
    }
}

extension Snapshot {

    /// Returns a user's debts, sorted by currency. The amounts are positive.
    package func debts(of user: UserID) async throws(TransactionError) -> [Money] {
        try await balances(of: .wallet(user)).filter { $0.amount < 0 }.map { Money(-$0.amount, $0.currency) }
    }

    /// Returns a transfer, or nil if it does not exist.
    ///
    /// A donation's transfer id does not reveal where the transfer is stored, so this method reads all homes, and then
    /// the slices in use (see ``UsedSlices``).
    package func transfer(_ id: TransferID) async throws(TransactionError) -> Stored<Transfer>? {
        if let found = try await transfer(id, among: Home.all) { return found }
        return try await transfer(id, among: usedSlices())
    }

    private func transfer(_ id: TransferID, among homes: [Home]) async throws(TransactionError) -> Stored<Transfer>? {
        let keys = homes.map { LedgerKeys.transfer(id, in: $0) }
        for (key, entry) in zip(keys, try await entries(at: keys)) {
            if let entry { return try Stored(entry, at: key.bytes) }
        }
        return nil
    }

    /// Returns one page of an account's history, newest first.
    ///
    /// - Parameter homes: The homes in which a cause has entries; see ``CauseHomes``. Nil for all other accounts.
    package func entries(
        of account: LedgerAccount,
        in homes: [Home]? = nil,
        _ page: PageRequest
    ) async throws(TransactionError) -> Page<Posting> {
        let lists = homes?.map { LedgerKeys.entries(of: account, in: $0) } ?? [LedgerKeys.entries(of: account)]
        let found = try await entries(under: lists, page)
        var postings: [Posting] = []
        for item in found.items { postings.append(try Posting(item)) }
        return Page(items: postings, places: found.places, next: found.next)
    }
}

/// An entry of an account's history, with its transfer id and commit timestamp.
public struct Posting: Hashable, Sendable {
    public let transfer: TransferID
    public let entry: LedgerEntry
    /// The commit timestamp.
    public let at: Timestamp

    package init(_ item: EntryPage.Entry) throws(TransactionError) {
        let id: EntryID
        do throws(RecordError) {
            var reader = try KeyReader(item.key)
            _ = try LedgerKeys.account(&reader)
            id = EntryID(try reader.newestFirst())
        } catch {
            throw .unreadable("a key of a history: \(error)")
        }
        let stored = try Stored<LedgerEntry>(item.entry, at: item.key)
        entry = stored.record
        transfer = entry.transfer(of: id)
        at = entry.postedAt ?? stored.version
    }
}
