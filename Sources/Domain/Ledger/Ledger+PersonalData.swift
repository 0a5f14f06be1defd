package import DomainCore
import KVStore

extension LedgerCapability: PersonalDataProvider {
    package static let personalData: [PersonalDataPart] = [
        .export("wallet") { context in
            let balances = try await context.registry[Wallets.self]
                .balances(of: context.user, at: context.snapshot.timestamp)
            let concealed = try await concealedSums(context)
            let rows = balances.map { balance -> ExportValue in
                let currency = balance.available.currency
                let net: Int64 = balance.available.amount - balance.debt - concealed[currency, default: 0]
                return [
                    "available": ExportValue(Money(max(0, net), currency)), "held": .integer(balance.held),
                    "incoming": .integer(balance.incoming), "debt": .integer(max(0, -net)),
                ]
            }
            return (rows, nil)
        },
        .export("walletEntries") { context in
            let page = try await context.snapshot.entries(of: .wallet(context.user), context.page)
            let rows = page.items.map { posting -> ExportValue in
                [
                    "transactionId": .init(posting.transfer), "kind": .text(posting.entry.namedKind.name),
                    "money": .init(posting.entry.money), "eventId": .init(posting.entry.counterpart.event),
                    "reference": .text(String(posting.entry.reference)),
                    "createdAt": .init(posting.at.instant),
                ]
            }
            return (rows, page.next)
        },
        // The check runs in the transaction, so a concurrent transfer either blocks the erasure or commits after it.
        .begin { user, _ in { try await requireEmptyWallet(user, $0) } },
    ]

    /// Returns the sums of the wallet entries that are concealed from a reader other than the user: those of anonymous
    /// donations. The exported balance must leave them out too, or the difference would reveal them.
    private static func concealedSums(_ context: ExportContext) async throws -> [Currency: Int64] {
        if context.concealed.isEmpty { return [:] }
        var sums: [Currency: Int64] = [:]
        let postings = ListCursor { try await context.snapshot.entries(of: .wallet(context.user), $0) }
        for try await posting in postings
        where !context.concealed.isDisjoint(with: [posting.transfer.rawValue, posting.entry.reference]) {
            sums[posting.entry.money.currency, default: 0] += posting.entry.money.amount
        }
        return sums
    }

    private static func requireEmptyWallet(_ user: UserID, _ txn: Transaction) async throws {
        guard try await txn.holds(at: .wallet(user)).collect().isEmpty else { throw DomainError.openPayment }
        for balance in try await txn.balances(of: .wallet(user)) where balance.amount != 0 {
            let amount = balance.amount
            let currency = balance.currency
            if amount < 0 { throw DomainError.debtRemains("The account has a debt in \(currency). Repay it first.") }
            throw DomainError.balanceRemains("The wallet still holds money in \(currency). Spend or donate it first.")
        }
    }
}

extension DomainError {
    /// A user cannot be erased while money of theirs is in transit.
    package static let openPayment = DomainError(
        .conflict,
        "open-payment",
        "A payment, refund or payout of the account has not finished. Try again when it has."
    )

    /// A user cannot be erased while they have money.
    package static func balanceRemains(_ detail: String) -> DomainError {
        DomainError(.conflict, "balance-remains", detail)
    }

    /// A user cannot be erased while they owe money.
    package static func debtRemains(_ detail: String) -> DomainError { DomainError(.conflict, "debt-remains", detail) }
}

extension Ledger {
    /// Returns the write that removes the message from the recipient's entry of a posted transfer, or nil if there is
    /// no message. The entry keeps its time.
    ///
    /// - Parameter home: See ``Transfer/home``.
    package static func erasingMessage(
        of id: TransferID,
        in home: Home?,
        _ view: some RecordView
    ) async throws -> JobChanges? {
        guard let transfer = try await view.record(Transfer.self, at: LedgerKeys.transfer(id, in: home))?.record else {
            return nil
        }
        let key = LedgerKeys.entry(of: transfer.credit, transfer.entry, in: transfer.causeHome)
        guard let stored = try await view.record(LedgerEntry.self, at: key), stored.record.message != nil else {
            return nil
        }
        var entry = stored.record
        entry.message = nil
        entry.postedAt = stored.version
        let erased = entry
        let write: JobChanges = { txn in
            txn.check(key.bytes, .hasVersion(stored.version))
            txn.put(erased, at: key)
        }
        return write
    }
}
