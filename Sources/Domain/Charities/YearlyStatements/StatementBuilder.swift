import DomainAccounts
import DomainCalendar
package import DomainCore
package import DomainDonations
import DomainDonors
import DomainEvents
import DomainNotifications
package import KVStore

/// Drafts all yearly statements. It alone decides a gift's tax year and figures on a statement.
///
///     a donor record's gifts ─▶ draft(for:year:) ─▶ the register
///     a user's own payments  ─▶ paidGifts        ─▶ their own copy, and that of their anonymous gifts
struct StatementBuilder {
    let organization: OrganizationID
    let identity: OrganizationIdentity?
    let snapshot: Snapshot
    private let letterhead: Letterhead

    init(of organization: OrganizationID, in snapshot: Snapshot) async throws {
        self.organization = organization
        self.snapshot = snapshot
        identity = try await snapshot.identity(of: organization)
        letterhead = try await snapshot.letterhead(of: identity)
    }

    func period(_ year: Int) -> StatementPeriod {
        StatementPeriod(year, of: identity?.profile, now: snapshot.timestamp.instant)
    }

    func year(of line: ReceiptLine) -> Int { (identity?.profile.taxYearStart ?? .january).year(of: line.date) }

    /// Returns the line of each gift that is not void.
    func lines(of all: [ReceivedGift]) -> [(gift: ReceivedGift, line: ReceiptLine)] {
        all.filter { !$0.isVoid }.map { gift in
            var line = ReceiptLine(gift)
            let payer = gift.taxFacts(payerName: nil).payer
            if payer.isCompany { line.company = payer.name }
            return (gift, line)
        }
    }

    func statement(_ year: Int, of subject: UInt64, to recipient: ReceiptRecipient, _ lines: [ReceiptLine]) -> Receipt {
        let lines = lines.sorted { ($0.date, $0.gift) < ($1.date, $1.gift) }
        var draft = Receipt(.statement, subject, of: organization, from: letterhead, to: recipient, lines: lines)
        draft.period = period(year)
        return draft
    }

    /// Drafts the statement of a donor, including the records that were merged into it. Also returns the statement's
    /// gifts.
    ///
    /// - Throws: `too-many-gifts`.
    func draft(for donor: Donor, year: Int) async throws -> (Receipt, [ReceivedGift]) {
        var filter = period(year).filter
        filter.donor = donor.id.rawValue
        var found: [(gift: ReceivedGift, line: ReceiptLine)] = []
        try await GiftReader(of: organization, in: snapshot, details: .returns).all(filter).forEachPage { gifts in
            found += lines(of: gifts).filter { self.year(of: $0.line) == year }
            guard found.count <= YearlyStatement.lineLimit else { throw DomainError.tooManyStatementLines }
        }
        let gifts = found.map(\.gift)
        let aided = try await snapshot.giftAided(among: gifts, from: donor, to: organization)
        for index in found.indices { found[index].line.isGiftAided = aided.contains(gifts[index].id) }
        var draft = statement(year, of: donor.id.rawValue, to: ReceiptRecipient(donor), found.map(\.line))
        draft.donor = donor.id
        draft.language = try await snapshot.language(of: donor, in: organization)
        try draft.checkSize()
        return (draft, gifts)
    }
}

/// One cause's share of a donation, as its payer's statements list it.
package struct PaidGift: Sendable {
    package let donation: Stored<Donation>
    package let line: ReceiptLine
}

extension Snapshot {
    /// Returns the settled gifts that some users have made since a time, by organization. The result may include older
    /// gifts.
    ///
    /// - Parameter reader: The result omits the shares that a correction of a guest's address withholds from this user.
    func paidGifts(
        by payers: [UserID],
        for reader: UserID,
        to wanted: OrganizationID?,
        since: Instant
    ) async throws -> [(builder: StatementBuilder, gifts: [PaidGift])] {
        var donations: [Stored<Donation>] = []
        var byLeg: [UInt64: Stored<Donation>] = [:]
        for payer in payers {
            let withheld = try await withheldData(of: payer, from: reader)
            for try await stored in ListCursor({ try await self.donations(of: payer, $0) }) {
                // The list is in the order in which payments began, and a charge can come much later, so read 31 days
                // further.
                let made = stored.record.made ?? stored.version.instant
                if made.advanced(by: .days(31)) < since { break }
                let legs = stored.record.legs.filter { !withheld.contains($0.transfer) }
                guard stored.record.status == .succeeded, !legs.isEmpty else { continue }
                donations.append(stored)
                for leg in legs { byLeg[leg.transfer.rawValue] = stored }
            }
        }
        let events = Array(try await statementEvents(donations.flatMap { $0.record.legs.map(\.event) }).values)
        var found: [(builder: StatementBuilder, gifts: [PaidGift])] = []
        for id in Set(events.map(\.organizationID)).sorted() where id == wanted ?? id {
            let builder = try await StatementBuilder(of: id, in: self)
            let gifts = try await GiftReader(of: id, among: events, in: self, details: .returns).gifts(of: donations)
            let paid = builder.lines(of: gifts).compactMap { gift, line in
                byLeg[gift.id].map { PaidGift(donation: $0, line: line) }
            }
            found.append((builder, paid.sorted(by: PaidGift.isEarlier)))
        }
        return found
    }

    /// Returns the gifts that a user has paid to any organization in a span of time, oldest first.
    package func paidGifts(by user: UserID, during span: Range<Instant>) async throws -> [PaidGift] {
        try await paidGifts(by: [user], for: user, to: nil, since: span.lowerBound).flatMap(\.gifts)
            .filter { span.contains($0.donation.paidAt) }.sorted(by: PaidGift.isEarlier)
    }

    func statementEvents(_ ids: [EventID]) async throws -> [EventID: Event] {
        try await events(Set(ids).sorted()).compactMap(\.self).reduce(into: [:]) { $0[$1.id] = $1 }
    }
}

extension PaidGift {
    fileprivate static func isEarlier(_ a: PaidGift, _ b: PaidGift) -> Bool {
        (a.donation.paidAt, a.donation.record.id, a.line.gift) < (b.donation.paidAt, b.donation.record.id, b.line.gift)
    }
}

extension Receipt {
    /// Throws `too-many-gifts` unless the document fits into one stored value, with a margin for the numbers and times
    /// that the register adds.
    func checkSize() throws {
        guard encoded.count <= TransactionLimits.valueBytes - (16 << 10) else {
            throw DomainError.tooManyStatementLines
        }
    }
}

extension DomainError {
    static let tooManyStatementLines = DomainError(
        .conflict,
        "too-many-gifts",
        "A statement has room for \(YearlyStatement.lineLimit) gifts."
    )
}
