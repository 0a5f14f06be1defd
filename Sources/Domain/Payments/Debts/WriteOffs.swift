import DomainCore
import DomainLedger
import KVStore

/// The write-offs of one debtor that a won dispute can still reverse, oldest first.
///
/// Without the reversal, a debtor whose chargeback was written off would gain the money twice: from the write-off, and
/// again when the bank returns it.
struct WriteOffs: Record, Hashable {
    /// Beyond this number, the oldest write-off is merged into the next one.
    private static let maxCount = 100

    private(set) var items: [Item] = []
    var unknownFields = UnknownFields()

    struct Item: Record, Hashable {
        let made: Instant
        /// The amount not reversed yet.
        var amount: Int64
        var unknownFields = UnknownFields()

        init(_ amount: Int64, made: Instant) {
            self.made = made
            self.amount = amount
        }

        init(from reader: inout RecordReader) throws(RecordError) {
            made = try reader.instant(1)
            amount = try reader.signed(2)
        }

        func write(to writer: inout RecordWriter) {
            writer.instant(1, made)
            writer.signed(2, amount)
        }
    }

    init() {}

    init(from reader: inout RecordReader) throws(RecordError) { items = try reader.records(1) }

    func write(to writer: inout RecordWriter) { writer.records(1, items) }

    mutating func add(_ amount: Int64, at now: Instant) {
        items.append(Item(amount, made: now))
        guard items.count > Self.maxCount else { return }
        let oldest = items.removeFirst()
        items[0].amount += oldest.amount
    }

    /// Removes up to `limit` from the write-offs made since a time, and returns the amount removed.
    mutating func reverse(upTo limit: Int64, since: Instant) -> Int64 {
        var reversed: Int64 = 0
        for index in items.indices where items[index].made >= since {
            let part = min(limit - reversed, items[index].amount)
            items[index].amount -= part
            reversed += part
        }
        items.removeAll { $0.amount == 0 }
        return reversed
    }
}

extension Transaction {
    /// Moves money that has just returned to a debtor on to `dispute-loss`, up to the amount that was written off. A
    /// remaining debt is repaid first.
    ///
    /// - Parameter since: When the money was taken. Earlier write-offs had other causes, and are not reversed.
    func reverseWriteOffs(
        of account: DebtAccount,
        _ returned: DebtSettlement.Part,
        since: Instant
    ) async throws(TransactionError) {
        let key = DebtKeys.writeOffs(of: account)
        guard var writeOffs = try await record(WriteOffs.self, at: key)?.record else { return }
        let balance = try await balances(of: account).reduce(0) { $0 + $1.amount }
        let amount = writeOffs.reverse(upTo: max(0, min(returned.amount, balance)), since: since)
        guard amount > 0 else { return }
        put(writeOffs, at: key)
        let part = DebtSettlement.Part(returned.fund, amount, as: returned.transfer)
        try await DebtSettlement(.writeOffReversal, of: account, [part], made: now()).post(in: self)
    }

    /// Reads the balance of a wallet or an associate, which is returned as `gifts`, or the balances of an event's
    /// funds. The read conflicts with every concurrent payment to these accounts.
    func balances(of account: DebtAccount) async throws(TransactionError) -> [(fund: Fund, amount: Int64)] {
        switch account.debtor {
        case .user, .associate:
            return [(.gifts, try await balance(of: account.debtor.account(.gifts), account.currency))]
        case .event(let event):
            let balance = try await EventBalance(event, account.currency, locking: self)
            return Fund.allCases.map { ($0, balance.amount(of: $0)) }
        }
    }
}
