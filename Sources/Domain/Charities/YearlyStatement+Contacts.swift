internal import DomainAccounts
package import DomainCore
package import DomainDonors
internal import DomainEvents
package import KVStore

extension Snapshot {
    func statement(of donor: StatementRecipient, from id: OrganizationID, year: Int) async throws -> YearlyStatement {
        if donor.isContact { return try await statement(ofContact: DonorContactID(donor.donor), from: id, year: year) }
        return try await statement(of: UserID(donor.donor), from: id, year: year)
    }

    /// Returns the statement of a contact's offline gifts. A contact is not a user, even one with the same address.
    ///
    /// - Throws: `not-found`, `too-many-gifts`.
    package func statement(
        ofContact contact: DonorContactID,
        from id: OrganizationID,
        year: Int
    ) async throws -> YearlyStatement {
        var statement = YearlyStatement(id, try await identity(of: id), year: year, now: timestamp.instant)
        let details = try await self.contact(contact, of: id).record.details
        statement.donor = details.name
        statement.donorAddress = details.address
        var gifts: [OfflineGift] = []
        for try await gift in ListCursor(pageSize: 200, { try await offlineGifts(from: contact, of: id, $0) }) {
            if gift.date < statement.period.lowerBound { break }
            if statement.period.contains(gift.date) { gifts.append(gift) }
            guard gifts.count <= YearlyStatement.lineLimit else { throw DomainError.tooManyStatementLines }
        }
        let events = try await statementEvents(gifts.map(\.event))
        statement.lines = gifts.reversed().map { gift in
            let cause = events[gift.event]?.details.name ?? gift.event.description
            return YearlyStatement.Line(
                date: gift.date,
                cause: cause,
                reference: gift.id.rawValue,
                money: gift.money,
                returned: 0
            )
        }
        return statement
    }
}
