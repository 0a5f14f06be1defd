import DomainAccounts
import DomainCalendar
package import DomainCore
import DomainEvents
package import KVStore

/// One organization's double-entry books, for one of its managers or owners.
///
/// A ``BookLine`` moves money between two ``BookAccount``s. Most lines are not stored, but derived from the ledger's
/// entries for online payments (``LedgerHistory``) or from the records of offline gifts (``OfflineLines``). A
/// ``Booking`` stores the other lines, such as those of a refunded offline gift, an offline sale or a Gift Aid claim.
///
/// - A ``BookPeriod`` selects the lines of some days, or those before a payout. ``BookSummary`` is its trial balance.
/// - A ``Deposit`` groups the cheques and cash that were paid in together, and moves them from `undeposited` to `bank`.
///   A payment is in at most one deposit that is not cancelled.
/// - A ``ClosedMonth``, or *closing*, fixes all days up to the end of a month. It cannot be undone.
/// - Offline gifts before the books' *first day* are *history*, unless they are in a deposit. Donors' records show
///   them, but the books have only their refunds and bounces from that day on.
///
/// The days of the books therefore fall into three parts:
///
///     history │ closed months │ open days
///         first day     last closed day
///
/// The figures of a closed month never change. A late entry or a correction is booked on the first open day instead.
///
/// ``Bookkeeper`` writes a booking in the transaction that changes its gift, sale, deposit or claim. That transaction
/// reads the last closed day and increments the books' revision. A closing changes that day and checks the revision, so
/// one of two concurrent transactions always notices the other. Jobs write the bookings for ``LateCredit``s and for a
/// new first day (``Rebooking``). For the site's charity, ``GatewayBook`` writes those of the gateway's account and of
/// orders.
///
/// Every method throws `not-found` or `forbidden` for any other user. The admin role gives no access.
package struct Books: Sendable {
    package enum Selection: Sendable {
        /// A range of days. If one end is nil, it is the first or last day of the other end's month. If both are nil,
        /// the range is the current month.
        case days(from: CalendarDate?, to: CalendarDate?)
        /// The movements that led up to a payout of the platform, or of the gateway.
        case payout(String)

        fileprivate var lastDay: CalendarDate? {
            if case .days(let from, let to) = self { to ?? from?.lastOfMonth } else { nil }
        }
    }

    package static let codeCharacters = 1...20

    let services: Services
    package let organization: OrganizationID
    let user: UserID

    package init(of organization: OrganizationID, for user: UserID, _ services: Services) {
        self.services = services
        self.organization = organization
        self.user = user
    }

    package func snapshot() async throws -> Snapshot {
        let snapshot = try await services.database.snapshot()
        try await services.require(.manager, in: organization, Actor(user: user, roles: []), snapshot)
        return snapshot
    }

    func authorizeChange(in txn: Transaction) async throws {
        try await services.require(.manager, in: organization, Actor(user: user, roles: []), txn)
        try await txn.recordAction(of: user, for: organization)
    }

    // MARK: Periods

    package func summary(of selection: Selection) async throws -> BookSummary {
        let snapshot = try await currentSnapshot(through: selection.lastDay)
        let period = try await period(selection, snapshot)
        await period.storeHistories(in: services.database)
        return try await BookSummary(of: period)
    }

    private func period(_ selection: Selection, _ snapshot: Snapshot) async throws -> BookPeriod {
        switch selection {
        case .payout(let id):
            let calendar = try await BookCalendar(of: organization, from: nil, in: snapshot)
            return try await period(endingWithPayout: id, calendar, snapshot)
        case .days(let from, let to):
            let now = snapshot.timestamp.instant
            // The organization's time zone is not known yet, but today is not before UTC's yesterday in any zone.
            let earliest = from ?? (to ?? NamedTimeZone.utc.date(at: now).adding(days: -1)).start(of: .month)
            let calendar = try await BookCalendar(of: organization, from: earliest, in: snapshot)
            let first = from ?? (to ?? calendar.zone.date(at: now)).start(of: .month)
            let last = to ?? first.lastOfMonth
            guard first.year >= 1970 else {
                throw DomainError.invalid("/from", "out-of-range", "must be in 1970 or later")
            }
            guard first <= last else {
                throw DomainError.invalid("/to", "out-of-range", "must not be before the first day")
            }
            return try await BookPeriod(of: organization, days: first...last, calendar, snapshot)
        }
    }

    /// Like ``summary(of:)``, and records the export in the activity log.
    package func export(_ selection: Selection) async throws -> BookSummary {
        let summary = try await summary(of: selection)
        try await services.recordSensitive(.booksExported, by: user, for: organization)
        return summary
    }

    // MARK: Account codes

    package func codes() async throws -> [BookAccount: String] {
        let stored = try await snapshot().record(BookLabels.self, at: BookKeys.codes(of: organization))?.record
        return BookAccount.allCases.reduce(into: [:]) { $0[$1] = stored?.texts[$1.rawValue] }
    }

    /// Replaces the account codes. Closed months keep the codes that they were closed with.
    package func setCodes(_ codes: [BookAccount: String]) async throws {
        _ = try await services.database.transact { txn in
            try await authorizeChange(in: txn)
            var labels = BookLabels()
            var errors = ValidationErrorCollector()
            for account in BookAccount.allCases {
                guard let code = codes[account] else { continue }
                labels.texts[account.rawValue] = code
                if !Self.codeCharacters.contains(code.count)
                    || !code.allSatisfy({ $0.isLetter || $0.isNumber || ".-/_ ".contains($0) })
                {
                    errors.add(
                        "/" + account.name,
                        "invalid-format",
                        "must be up to 20 letters, digits, spaces or . - / _"
                    )
                }
            }
            try errors.finish()
            // The read makes concurrent changes conflict, which a form's precondition relies on.
            _ = try await txn.get(BookKeys.codes(of: organization).bytes)
            txn.put(labels, at: BookKeys.codes(of: organization))
            let action = ActivityAction("account-codes-changed", "changed the account codes")
            try await services.recordActivity(action, by: user, for: organization, in: txn)
        }
    }
}

extension CalendarDate {
    package var lastOfMonth: CalendarDate { adding(days: daysInMonth - day) }
}
