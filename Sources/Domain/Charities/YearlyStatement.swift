package import DomainAccounts
internal import DomainCalendar
package import DomainCore
internal import DomainDonations
internal import DomainEvents
internal import DomainPayments
package import KVStore

/// One donor's gifts to one organization in one of its tax years.
package struct YearlyStatement: Sendable {
    package let organization: OrganizationID
    /// Nil for the causes of a person.
    package let issuer: OrganizationIdentity?
    package let year: Int
    /// The days of the year, up to today if it is still running.
    package let period: ClosedRange<CalendarDate>
    package internal(set) var donor: String?
    /// The postal address of a contact.
    package internal(set) var donorAddress: String?
    /// Oldest first.
    package internal(set) var lines: [Line] = []

    package struct Line: Sendable {
        /// In the organization's time zone or, if it has none, in the event's.
        package let date: CalendarDate
        package let cause: String
        /// The id of the transaction or the offline gift.
        package let reference: UInt64
        package let money: Money
        /// Refunds and chargebacks, in minor units.
        package let returned: Int64
    }

    package static let years = 1970...9_998
    package static let lineLimit = 5_000

    init(_ organization: OrganizationID, _ issuer: OrganizationIdentity?, year: Int, now: Instant) {
        self.organization = organization
        self.issuer = issuer
        self.year = year
        let days = (issuer?.profile.taxYearStart ?? .january).days(of: year)
        let today = NamedTimeZone(storedOrUTC: issuer?.profile.timeZone).date(at: now)
        period = days.contains(today) ? days.lowerBound...today : days
    }

    /// `2026` or `2026/27`.
    package var label: String { (issuer?.profile.taxYearStart ?? .january).label(of: year) }

    /// The amounts that were not returned, by currency.
    package var totals: [Money] {
        var totals: [Money] = []
        for line in lines {
            let known = totals.first { $0.currency == line.money.currency }?.amount ?? 0
            totals.removeAll { $0.currency == line.money.currency }
            totals.append(Money(known + line.money.amount - line.returned, line.money.currency))
        }
        return totals.sorted { $0.currency.code < $1.currency.code }
    }

    /// The earliest time at which a gift of the year can be listed. Two days cover every zone, and the skew between
    /// the order of ids and of times.
    var earliest: Instant { Instant(milliseconds: UInt64(max(0, period.lowerBound.daysSince1970 - 2)) * 86_400_000) }
}

extension Snapshot {
    /// Returns a user's statement. It includes the gifts that they made as a guest with their confirmed address.
    ///
    /// - Throws: `too-many-gifts`.
    package func statement(of user: UserID, from id: OrganizationID, year: Int) async throws -> YearlyStatement {
        let empty = YearlyStatement(id, try await identity(of: id), year: year, now: timestamp.instant)
        let all = try await statements(of: user, only: id, since: empty.earliest)
        guard var found = all.first(where: { $0.year == year }) else {
            var statement = empty
            statement.donor = try await accountName(of: user)
            return statement
        }
        guard found.lines.count <= YearlyStatement.lineLimit else { throw DomainError.tooManyStatementLines }
        found.donor = try await accountName(of: user) ?? found.donor
        return found
    }

    /// Returns all statements of a user that have a gift, newest year first.
    package func statements(of user: UserID) async throws -> [YearlyStatement] {
        try await statements(of: user, only: nil, since: Instant(milliseconds: 0))
    }

    private func accountName(of user: UserID) async throws -> String? {
        user.isGuest ? nil : try await self.user(user)?.profile.name
    }

    private func statements(
        of user: UserID,
        only wanted: OrganizationID?,
        since: Instant
    ) async throws -> [YearlyStatement] {
        var gifts = try await settledGifts(of: user, since: since)
        for guest in try await guestUsers(of: user) {
            gifts += try await settledGifts(of: guest, since: since)
        }
        let events = try await statementEvents(gifts.flatMap { $0.donation.legs.map(\.event) })
        let isWanted = { (leg: Donation.Leg) in wanted == nil || events[leg.event]?.organizationID == wanted }
        gifts = gifts.filter { $0.donation.legs.contains(where: isWanted) }
            .sorted { ($0.made, $0.donation.id) < ($1.made, $1.donation.id) }
        let issuers = try await identities(
            of: gifts.flatMap { $0.donation.legs.compactMap { events[$0.event]?.namedOrganization } }
        )
        let receipts = try await receipts(of: gifts.map(\.donation))
        let returned = try await returnsByLeg(of: gifts.map(\.donation))
        var statements: [YearlyStatement] = []
        var given: [Int: [String?: Int64]] = [:]
        for ((donation, made), receipt) in zip(gifts, receipts) {
            for (leg, share) in zip(donation.legs, receipt.shares) where isWanted(leg) {
                guard let event = events[leg.event] else { continue }
                let (id, issuer) = (event.organizationID, issuers[event.organizationID])
                let date = NamedTimeZone(storedOrUTC: issuer?.profile.timeZone ?? event.details.timeZone).date(at: made)
                let year = (issuer?.profile.taxYearStart ?? .january).year(of: date)
                let index = statements.lastIndex { $0.organization == id && $0.year == year } ?? statements.count
                if index == statements.count {
                    statements.append(YearlyStatement(id, issuer, year: year, now: timestamp.instant))
                }
                // Anybody can give under a guest's address, so the name under which most was given counts.
                given[index, default: [:]][receipt.donor, default: 0] += leg.amount
                let amounts = given[index, default: [:]]
                if !donation.donor.isGuest || amounts[receipt.donor] == amounts.values.max() {
                    statements[index].donor = receipt.donor
                }
                statements[index].lines.append(
                    YearlyStatement.Line(
                        date: date,
                        cause: share.cause,
                        reference: leg.transfer.rawValue,
                        money: Money(leg.amount, donation.currency),
                        returned: returned[leg.transfer] ?? 0
                    )
                )
            }
        }
        return statements.sorted { ($1.year, $0.organization) < ($0.year, $1.organization) }
    }

    private func settledGifts(
        of user: UserID,
        since: Instant
    ) async throws -> [(donation: Donation, made: Instant)] {
        var found: [(donation: Donation, made: Instant)] = []
        for try await stored in ListCursor({ try await donations(of: user, $0) }) {
            let made = stored.record.made ?? stored.version.instant
            if made < since { break }
            if stored.record.status == .succeeded { found.append((stored.record, made)) }
        }
        return found
    }

    func statementEvents(_ ids: [EventID]) async throws -> [EventID: Event] {
        try await events(Set(ids).sorted()).compactMap(\.self).reduce(into: [:]) { $0[$1.id] = $1 }
    }
}

extension DomainError {
    static let tooManyStatementLines = DomainError(
        .conflict,
        "too-many-gifts",
        "A statement has room for \(YearlyStatement.lineLimit) gifts."
    )
}
