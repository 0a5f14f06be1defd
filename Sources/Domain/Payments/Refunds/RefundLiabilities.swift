import DomainAccounts
package import DomainCore
import DomainLedger
package import KVStore

/// Money that the platform owes a payer, because their card could not take a refund.
package struct RefundLiability: Hashable, Sendable {
    package let payer: UserID
    /// The payer's email address, or nil if the payer has none or is erased.
    package let email: String?
    package let money: Money
    /// A further amount that open disputes have returned to the payer, and that is owed again if they are won.
    package let disputed: Money
    /// Without an email address, the gateway's ids of the refunded payments. Only the gateway still knows the payer.
    package let intents: [String]
}

/// The admins' queue of the refunds that cards could not take, and that must be paid outside the platform.
///
/// The ledger keeps such a refund in the payer's wallet account, and ``OwedRefunds`` finds what is left of it. Nobody
/// can spend from a guest user's account. A chargeback takes from that account only the money that is owed for its own
/// payment, and the remainder of the chargeback is written off. The payer stays listed until the bank has decided, so
/// that an admin can record a transfer that they had already sent.
package struct RefundLiabilities: Sendable {
    private let services: Services

    package init(_ services: Services) { self.services = services }

    package func all(_ page: PageRequest) async throws(TransactionError) -> Page<RefundLiability> {
        let snapshot = try await services.database.snapshot()
        return try await page.select(
            where: { $0.money.amount > 0 || $0.disputed.amount > 0 },
            in: { part throws(TransactionError) in
                let listed: Page<Stored<DebtAccount>> = try await snapshot.records(under: Self.listings, part)
                var found: [RefundLiability] = []
                for account in listed.items.map(\.record) {
                    guard let payer = account.debtor.user else { throw .unreadable("an event is listed as a payer") }
                    let email = try await snapshot.user(payer)?.remainingAddress
                    let owed = try await OwedRefunds(to: payer, account.currency, in: snapshot)
                    found.append(
                        RefundLiability(
                            payer: payer,
                            email: email,
                            money: Money(owed.total, account.currency),
                            disputed: Money(try await owed.disputed(in: snapshot), account.currency),
                            intents: email == nil ? owed.intents : []
                        )
                    )
                }
                return Page(items: found, places: listed.places, next: listed.next)
            }
        )
    }

    /// Records that an amount was paid to a payer from the platform's bank account. Gala sends no money itself, and the
    /// caller must check the admin's role. If the user has spent the money in the meantime, their wallet gets a debt.
    /// If a chargeback has taken a guest's money in the meantime, the excess is written off.
    ///
    /// - Returns: The outcome. Refusals: `nothing-owed`, also if less is owed than the amount.
    package func repay(
        _ payer: UserID,
        _ money: Money,
        by admin: UserID,
        once key: RequestKey?,
        answer: (TransferID) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let id: TransferID = try await services.ids.mint()
        let writeOff: TransferID = try await services.ids.mint()
        let account = DebtAccount(.user(payer), money.currency)
        return try await Requests(services).run(key, .init(.guestRepayment, id)) { txn in
            let owed = try await OwedRefunds(to: payer, money.currency, in: txn)
            let disputed = try await owed.disputed(in: txn)
            guard money.amount > 0 else { throw Self.nothingOwed }
            if money.amount > owed.maxRepayment {
                guard payer.isGuest else { throw Self.nothingOwed }
                try await Self.writeOffReclaimed(money.amount - owed.total, of: payer, account, as: writeOff, in: txn)
            }
            let bank = LedgerAccount.platform(.bank, Home(namedBy: id))
            var transfer = Transfer(id: id, from: .wallet(payer), to: bank, money, .refund, reference: admin.rawValue)
            if money.amount > owed.total {
                transfer.mayOverdraw = true
                txn.listDebtor(account)
            }
            try Ledger.post(transfer, in: txn)
            if money.amount >= owed.total { try await txn.resolve(.refundOwed, subject: payer.description) }
            if money.amount >= owed.total + disputed { txn.delete(Self.listing(account)) }
            return answer(id)
        }
    }

    /// Writes off an amount that was owed to a guest, and that both the gateway and an admin have paid. The payments
    /// note it, so that a won dispute reverses the write-off instead of making the amount owed again.
    private static func writeOffReclaimed(
        _ amount: Int64,
        of guest: UserID,
        _ account: DebtAccount,
        as id: TransferID,
        in txn: Transaction
    ) async throws {
        let refunds = try await txn.allRecords(Refund.self, under: RefundKeys.refunds(to: guest)).map(\.record)
        var rest = amount
        for paymentID in Set(refunds.filter { $0.money.currency == account.currency }.compactMap(\.payment)).sorted() {
            guard let old = try await txn.payment(paymentID, of: guest)?.record,
                let writtenOff = old.repayment.writtenOff
            else { continue }
            let part = min(rest, old.reclaimed - writtenOff)
            guard part > 0 else { continue }
            var payment = old
            payment.repayment.writtenOff = writtenOff + part
            try await txn.save(payment, replacing: old)
            rest -= part
        }
        guard rest == 0 else { throw nothingOwed }
        try await txn.writeOff(amount, ofGuest: account, as: id)
    }

    private static let nothingOwed = DomainError(.conflict, "nothing-owed", "Less than this is owed to the payer.")

    // MARK: Keys

    /// These refunds are rare, so one bucket holds the queue.
    private static let listings = DomainKey(.guestLiabilities, in: Bucket(of: "guest liabilities"))

    fileprivate static func listing(_ account: DebtAccount) -> DomainKey {
        listings.appending(account.debtor.user?.rawValue ?? 0).appending(account.currency.code)
    }

    // MARK: Registration

    package static var writeOffHandler: JobHandler { GuestWriteOff.handler }

    static let backfillScan = BackfillScan(.owedRefunds, over: Refund.table) { rows, _, database in
        let refunds = try rows.map { try Stored<Refund>($0.entry, at: $0.key).record }
        for refund in refunds where refund.isRedirected && !refund.payer.isGuest {
            _ = try await database.transact { try await $0.listOwedRefunds(to: refund.payer, refund.money.currency) }
        }
    }

    package static var rule: any VerificationRule { GuestLiabilityRule() }

    package static let requestSubject = RequestSubjectRule(.guestRepayment, named: "repayment", record: Transfer.self) {
        (id: TransferID, _) in LedgerKeys.transfer(id)
    }
}

extension RequestSubject.Kind {
    static let guestRepayment = RequestSubject.Kind(97)
}

extension Backfill {
    /// Lists the users with an account whose card could not take a refund. A node of level 8 would take all the money
    /// of a listed wallet for owed.
    fileprivate static let owedRefunds = Backfill("owed-refunds", since: 9)
}

extension Transaction {
    /// Call this in every transaction that credits a payer's wallet with money that their card should have had.
    func listOwedRefunds(to payer: UserID, _ currency: Currency) async throws(TransactionError) {
        if !payer.isGuest, try await !maintains(.owedRefunds) { return }
        let account = DebtAccount(.user(payer), currency)
        put(account, at: RefundLiabilities.listing(account))
    }
}

/// Checks that all money in a guest user's wallet account is in the queue.
private struct GuestLiabilityRule: VerificationRule {
    func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        guard item.table == .balances else { return nil }
        guard try item.counter() > 0 else { return [] }
        var reader = item.key
        guard case .wallet(let user) = try LedgerKeys.account(&reader), user.isGuest else { return [] }
        let key = RefundLiabilities.listing(DebtAccount(.user(user), try reader.currency()))
        return [Expectation("guests", key, "the listing of the money owed to \(user)") { (_: DebtAccount) in true }]
    }
}
