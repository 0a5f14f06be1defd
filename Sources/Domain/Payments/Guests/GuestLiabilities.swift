import DomainAccounts
package import DomainCore
import DomainLedger
package import KVStore

/// Money that the platform owes a guest, because their card could not take a refund.
package struct GuestLiability: Hashable, Sendable {
    package let guest: UserID
    /// The guest's email address, or nil if the guest was erased before the refund failed.
    package let email: String?
    package let money: Money
    /// For an erased guest, the gateway's ids of the refunded payments. Only the gateway still knows the payer.
    package let intents: [String]
}

/// The admins' queue of refunds to guests that must be paid outside the platform.
///
/// The ledger keeps such a refund in the guest user's wallet account, like any other refund that a card could not take.
/// Nobody can spend from that account. A chargeback takes only the money that is owed for its own payment, and the
/// remainder of the chargeback is written off.
package struct GuestLiabilities: Sendable {
    private let services: Services

    package init(_ services: Services) { self.services = services }

    package func all(_ page: PageRequest) async throws(TransactionError) -> Page<GuestLiability> {
        let snapshot = try await services.database.snapshot()
        return try await page.select(
            where: { $0.money.amount > 0 },
            in: { part throws(TransactionError) in
                let listed: Page<Stored<DebtAccount>> = try await snapshot.records(under: Self.listings, part)
                var found: [GuestLiability] = []
                for account in listed.items.map(\.record) {
                    guard let guest = account.debtor.user else { throw .unreadable("an event is listed as a guest") }
                    let email = try await snapshot.user(guest)?.profile.email
                    let amount = try await snapshot.balance(of: .wallet(guest), account.currency)
                    let money = Money(amount, account.currency)
                    let refunds = email == nil ? try await snapshot.refunds(to: guest).collect().map(\.record) : []
                    let failed = refunds.filter { $0.target == .wallet && $0.money.currency == money.currency }
                    let intents = Set(failed.compactMap(\.intent)).sorted()
                    found.append(GuestLiability(guest: guest, email: email, money: money, intents: intents))
                }
                return Page(items: found, places: listed.places, next: listed.next)
            }
        )
    }

    /// Records that an amount was paid to a guest from the platform's bank account. Gala sends no money itself, and the
    /// caller must check the admin's role.
    ///
    /// - Returns: The outcome. Refusals: `nothing-owed`, also if less is owed than the amount.
    package func repay(
        _ guest: UserID,
        _ money: Money,
        by admin: UserID,
        once key: RequestKey?,
        answer: (TransferID) -> RecordedResponse
    ) async throws -> IdempotentResult {
        guard guest.isGuest else { throw DomainError.notFound }
        let id: TransferID = try await services.ids.mint()
        let account = DebtAccount(.user(guest), money.currency)
        return try await Requests(services).run(key, .init(.guestRepayment, id)) { txn in
            let owed = try await txn.balances(of: account)[0].amount
            guard money.amount > 0, money.amount <= owed else { throw Self.nothingOwed }
            let bank = LedgerAccount.platform(.bank, Home(namedBy: id))
            try Ledger.post(
                Transfer(id: id, from: .wallet(guest), to: bank, money, .refund, reference: admin.rawValue),
                in: txn
            )
            if money.amount == owed {
                txn.delete(Self.listing(account))
                try await txn.resolve(.refundOwed, subject: guest.description)
            }
            return answer(id)
        }
    }

    private static let nothingOwed = DomainError(.conflict, "nothing-owed", "Less than this is owed to the guest.")

    // MARK: Keys

    /// These refunds are rare, so one bucket holds the queue.
    private static let listings = DomainKey(.guestLiabilities, in: Bucket(of: "guest liabilities"))

    fileprivate static func listing(_ account: DebtAccount) -> DomainKey {
        listings.appending(account.debtor.user?.rawValue ?? 0).appending(account.currency.code)
    }

    // MARK: Registration

    package static var writeOffHandler: JobHandler { GuestWriteOff.handler }

    package static var rule: any VerificationRule { GuestLiabilityRule() }

    package static let requestSubject = RequestSubjectRule(.guestRepayment, named: "repayment", record: Transfer.self) {
        (id: TransferID, _) in LedgerKeys.transfer(id)
    }
}

extension RequestSubject.Kind {
    static let guestRepayment = RequestSubject.Kind(97)
}

extension Transaction {
    /// Call this in every transaction that credits a payer's wallet with money that their card should have had.
    func listIfGuest(_ payer: UserID, _ currency: Currency) {
        guard payer.isGuest else { return }
        let account = DebtAccount(.user(payer), currency)
        put(account, at: GuestLiabilities.listing(account))
    }
}

/// Checks that all money in a guest user's wallet account is in the queue.
private struct GuestLiabilityRule: VerificationRule {
    func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation] {
        guard item.table == .balances, try item.counter() > 0 else { return [] }
        var reader = item.key
        guard case .wallet(let user) = try LedgerKeys.account(&reader), user.isGuest else { return [] }
        let key = GuestLiabilities.listing(DebtAccount(.user(user), try reader.currency()))
        return [Expectation("guests", key, "the listing of the money owed to \(user)") { (_: DebtAccount) in true }]
    }
}
