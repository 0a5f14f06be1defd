import DomainAccounts
package import DomainCalendar
package import DomainCharities
public import DomainCore
import DomainDonations
public import DomainNotifications
import KVStore

/// Annual donation statements.
extension DocumentContents {
    /// The content of a donor's annual statement.
    public struct Year: Sendable {
        public struct Gift: Sendable {
            /// The time of the donation.
            public let made: Instant
            /// The amount for each cause.
            public let shares: [Receipt.Share]
            /// The amount returned to the donor, including returns in progress.
            public let returned: Money
            /// One line for each of ``shares``.
            package let lines: [ReceiptLine]
        }

        /// The calendar year in the time zone of the site's owner, or else in UTC.
        public let year: Int
        /// The donor's name, or nil for an operator account.
        public let donor: String?
        /// The donor's language.
        public let language: Language
        /// The settled donations, oldest first.
        public let gifts: [Gift]
        package let letterhead: Letterhead
        package let zone: NamedTimeZone
    }

    /// The maximum number of donations in one statement.
    public static let yearLimit = 5_000

    /// Returns the statement of a user's online donations to all organizations, including the anonymous ones. It omits
    /// the donations that the user made as a guest.
    ///
    /// - Parameter year: A year from 1970 to 9998, or nil for the current year.
    /// - Throws: ``DomainError`` `too-many-gifts`, or ``TransactionError``.
    public func year(_ year: Int?, of user: UserID) async throws -> Year {
        let snapshot = try await services.database.snapshot()
        let site = try await snapshot.site()
        let zone = NamedTimeZone(storedOrUTC: site.owner?.profile.timeZone)
        let year = year ?? zone.date(at: snapshot.timestamp.instant).year
        let span = Self.start(of: year, in: zone)..<Self.start(of: year + 1, in: zone)
        let paid = try await snapshot.paidGifts(by: user, during: span)
        let lines = Dictionary(paid.map { ($0.line.gift, $0.line) }) { first, _ in first }
        var seen: Set<DonationID> = []
        let donations = paid.map(\.donation).filter { seen.insert($0.record.id).inserted }
        guard donations.count <= Self.yearLimit else {
            throw DomainError(
                .conflict,
                "too-many-gifts",
                "The limit is \(Self.yearLimit) donations. GET /v1/users/me/donations lists all."
            )
        }
        let (donor, language) = try await snapshot.reader(user)
        let gifts = zip(donations, try await snapshot.receipts(of: donations.map(\.record))).map { stored, issued in
            let own = stored.record.legs.compactMap { lines[$0.transfer.rawValue] }
            return Year.Gift(
                made: stored.paidAt,
                shares: Receipt.Share.all(of: stored.record, issued).filter { lines[$0.leg.transfer.rawValue] != nil },
                returned: Money(own.reduce(0) { $0 + $1.returned }, stored.record.currency),
                lines: own
            )
        }
        return Year(
            year: year,
            donor: donor,
            language: language,
            gifts: gifts,
            letterhead: Letterhead(nil, on: site),
            zone: zone
        )
    }

    private static func start(of year: Int, in zone: NamedTimeZone) -> Instant {
        guard let date = CalendarDate(year: year, month: 1, day: 1), date.daysSince1970 >= 0 else {
            preconditionFailure("the year must be from 1970 to 9998")
        }
        return zone.startOfDay(date)
    }
}
