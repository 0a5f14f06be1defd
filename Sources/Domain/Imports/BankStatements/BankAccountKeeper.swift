package import DomainCore
package import DomainDonors
package import DomainTickets
package import KVStore

/// The capability that keeps the account `bank`, and records the deposits, bounces, refunds and Gift Aid of lines.
///
/// That account is in an organization's own books, and is not the platform's account in the ledger.
package protocol BankAccountKeeper: MoneyProvider {
    /// Returns the money that may match a bank's lines, in addition to ``MoneyProvider/money(matching:in:)``.
    ///
    /// - Parameter amounts: A gift that was received elsewhere is returned only if it has a movement of one of these
    ///   amounts.
    static func bankMoney(
        matching query: MoneyQuery,
        through end: CalendarDate,
        amounts: Set<Int64>,
        in snapshot: Snapshot
    ) async throws -> [MoneyItem]

    /// Returns the earliest day of the offline payments that are booked on the first day after a closed month, or that
    /// day itself. An earlier payment is booked there if staff have recorded it after the closing.
    static func firstDayOfLatePayments(
        bookedOn day: CalendarDate,
        of organization: OrganizationID,
        in snapshot: Snapshot
    ) async throws -> CalendarDate

    /// Records one deposit of cheques and cash in hand, on the line's day, and returns that deposit.
    static func deposit(
        _ items: [MoneyReference],
        _ clerk: BankClerk,
        in txn: Transaction
    ) async throws -> MoneyReference

    /// Records a bounce, a refund or the payment of a Gift Aid claim, in the transaction that decides the line.
    static func book(_ part: LinePart, _ clerk: BankClerk, in txn: Transaction) async throws

    /// Reverses a movement. It checks no permission, because an undo must finish.
    ///
    /// - Returns: False, without a write, if the movement has changed since its dependents were read.
    static func reverse(_ movement: MoneyRemoval.Movement, _ clerk: BankClerk, in txn: Transaction) async throws -> Bool
}

/// The user, day and services with which one line is booked.
package struct BankClerk: Sendable {
    package let organization: OrganizationID
    package let user: UserID
    package let date: CalendarDate
    private let context: DonorContext

    package var services: Services { context.services }
    package var gifts: OfflineGifts { OfflineGifts(context: context) }
    package var orders: StaffOrders { context.orders }

    init(_ line: LineDecision, by user: UserID, _ context: DonorContext) {
        organization = line.organization
        self.user = user
        date = line.date
        self.context = context
    }
}

extension DonorContext {
    var bankKeeper: (any BankAccountKeeper.Type)? {
        bookObservers.compactMap { $0 as? any BankAccountKeeper.Type }.first
    }
}
