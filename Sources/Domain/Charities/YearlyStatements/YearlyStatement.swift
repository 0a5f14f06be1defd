package import DomainAccounts
package import DomainCore
import DomainDonations
import DomainDonors
package import KVStore

/// The gifts that one user paid to one organization in one of its tax years, including anonymous gifts and those made
/// as a guest with the user's confirmed email address.
///
/// This statement does not depend on donor records, so a merge of donors never shows a user another person's gifts.
package struct YearlyStatement: Sendable {
    package let organization: OrganizationID
    /// Nil for a personal organization.
    package let issuer: OrganizationIdentity?
    package let period: StatementPeriod
    let parts: [Part]

    /// The gifts that share one document, which is not in the register. A statement has several parts because several
    /// people may give with one email address.
    struct Part: Sendable {
        let document: Receipt
        let isAnonymous: Bool
        /// The time of the last change to any of the part's gifts.
        let changedAt: Instant
    }

    package static let years = 1970...9_998
    /// The most gifts on one statement.
    package static let lineLimit = 5_000

    package var lines: [ReceiptLine] { parts.flatMap(\.document.lines) }
}

extension Receipts {
    /// Returns the documents of a user's own gifts: one for each name, and separate ones for anonymous gifts.
    ///
    /// - Throws: `too-many-gifts`.
    package func statements(ofUser user: UserID, from id: OrganizationID, year: Int) async throws -> [Receipt] {
        let snapshot = try await database.snapshot()
        let builder = try await StatementBuilder(of: id, in: snapshot)
        var documents: [Receipt] = []
        for part in try await builder.parts(of: user, year: year) {
            documents.append(try await registered(part, for: user, year: year, builder) ?? part.document)
        }
        if !documents.isEmpty { return documents }
        let recipient = ReceiptRecipient(name: try await snapshot.accountName(of: user))
        return [builder.statement(year, of: user.rawValue, to: recipient, [])]
    }

    /// Returns the statement from the organization's register, if that has exactly the user's name and gifts. For a
    /// year that is over, the method issues or replaces that statement first if necessary.
    private func registered(
        _ part: YearlyStatement.Part,
        for user: UserID,
        year: Int,
        _ builder: StatementBuilder
    ) async throws -> Receipt? {
        let id = builder.organization
        let snapshot = builder.snapshot
        let own = part.document
        guard !part.isAnonymous,
            let listed = try await GiftReader(of: id, in: snapshot, details: .donor).gift(own.lines[0].gift)?.donor,
            let donor = try await snapshot.donor(DonorID(listed.id), of: id),
            donor.name?.searchWords == own.recipient.name?.searchWords
        else { return nil }
        // Anyone can give under a contact's name and email address, and must not learn the contact's postal address
        // that way.
        // The same holds for whoever reads a guest's address that staff have corrected.
        let payers = try await [user] + snapshot.guestUsers(of: user)
        for payer in payers where try await snapshot.organizationsWithholding(giftsOf: payer, from: user).contains(id) {
            return nil
        }
        guard donor.records.allSatisfy({ $0.user.map(payers.contains) == true }) else { return nil }
        let (draft, _) = try await builder.draft(for: donor, year: year)
        guard Set(draft.lines.map(\.gift)) == Set(own.lines.map(\.gift)) else { return nil }
        let target = RegisterTarget(draft, of: donor, year: year)
        // Issue a statement only for a year that is over. Otherwise a donor could add one to the register after each
        // gift.
        let found =
            try await builder.period(year).isOver
            ? register(target, of: id, snapshot) : RegisterUpdate([target], of: id, snapshot).unchanged?[0]
        return [nil, draft.recipient.address].contains(found?.recipient.address) ? found : nil
    }
}

extension StatementBuilder {
    /// - Throws: `too-many-gifts`.
    func parts(of user: UserID, year: Int) async throws -> [YearlyStatement.Part] {
        let all = try await snapshot.statements(of: user, only: organization, since: period(year).earliest)
        guard let found = all.first(where: { $0.period.year == year }) else { return [] }
        guard found.lines.count <= YearlyStatement.lineLimit else { throw DomainError.tooManyStatementLines }
        return found.parts
    }

    fileprivate func statements(of gifts: [PaidGift], by user: UserID, named account: String?) -> [YearlyStatement] {
        Dictionary(grouping: gifts) { year(of: $0.line) }.map { year, gifts in
            func name(_ gift: PaidGift) -> String? { gift.donation.record.guest?.name ?? account }
            let groups = Dictionary(grouping: gifts.indices) { index in
                ["\(gifts[index].donation.record.isAnonymous)"] + (name(gifts[index])?.searchWords ?? [])
            }
            let parts = groups.values.sorted { $0[0] < $1[0] }.map { indexes in
                let own = indexes.map { gifts[$0] }
                let recipient = ReceiptRecipient(name: name(own[0]))
                return YearlyStatement.Part(
                    document: statement(year, of: user.rawValue, to: recipient, own.map(\.line)),
                    isAnonymous: own[0].donation.record.isAnonymous,
                    changedAt: own.reduce(Instant(milliseconds: 0)) { max($0, $1.donation.version.instant) }
                )
            }
            return YearlyStatement(organization: organization, issuer: identity, period: period(year), parts: parts)
        }
    }
}

extension Snapshot {
    /// Returns all statements of a user that have a gift, newest year first.
    package func statements(of user: UserID) async throws -> [YearlyStatement] {
        try await statements(of: user, only: nil, since: Instant(milliseconds: 0))
    }

    fileprivate func accountName(of user: UserID) async throws -> String? {
        user.isGuest ? nil : try await self.user(user)?.profile.name
    }

    /// Returns a user's statements, including the gifts that the user made as a guest with their confirmed email
    /// address.
    fileprivate func statements(
        of user: UserID,
        only wanted: OrganizationID?,
        since: Instant
    ) async throws -> [YearlyStatement] {
        let name = try await accountName(of: user)
        return try await paidGifts(by: [user] + guestUsers(of: user), for: user, to: wanted, since: since)
            .flatMap { $0.builder.statements(of: $0.gifts, by: user, named: name) }
            .sorted { ($1.period.year, $0.organization) < ($0.period.year, $1.organization) }
    }
}
